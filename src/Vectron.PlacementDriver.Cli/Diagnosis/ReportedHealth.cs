using Vectron.PlacementDriver.Cli.Commands;
using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Shared.Health;

namespace Vectron.PlacementDriver.Cli.Diagnosis;

/// <summary>
/// Adds missing findings to the health that a node reported. Nodes of earlier releases lack some checks, so this class
/// runs those checks. It also adds a finding if this client's linearizable read failed, which no node can report.
/// </summary>
internal static class ReportedHealth
{
    /// <summary>The status to show if nothing was found, but not every check could run.</summary>
    public const string UnknownStatus = "unknown";

    /// <summary>The check that reports a node which cannot evaluate workers and shards.</summary>
    public const string OldVersionCheck = "health-unknown";

    /// <summary>The check that reports a failed linearizable read.</summary>
    public const string NoAnswerCheck = "no-answer";

    /// <summary>The message that explains why the status is <see cref="UnknownStatus"/>.</summary>
    public const string OldVersionProblem =
        "the node that answered runs a version that is too old to report stopped replicas and incomplete copies, so only basic checks were made";

    /// <summary>What to do about <see cref="OldVersionProblem"/>.</summary>
    public const string OldVersionRemedy = "ask an upgraded node with --address";

    /// <summary>Completes the response of a linearizable read.</summary>
    /// <param name="session">The session.</param>
    /// <param name="status">The response.</param>
    /// <param name="isThorough">
    /// Whether to fetch the whole state just to check the workers' addresses, which is slow in a large cluster. This
    /// matters only if the node sends findings but no overall status, because such a node lacks that check.
    /// </param>
    /// <param name="cancellationToken">Cancels the calls.</param>
    public static async Task<GetClusterStatusResponse> CompleteAsync(
        Session session, GetClusterStatusResponse status, bool isThorough, CancellationToken cancellationToken)
    {
        // The first two releases send no health. Some later releases send findings, but no overall status.
        var needsState = status.Health is null || (isThorough && status.Health.Status.Length == 0);
        var picture = needsState ? await ClusterStateReader.FetchAsync(session, cancellationToken) : null;
        var scheduling = status.Health is null ? (await session.Admin.GetSchedulingAsync(new GetSchedulingRequest(), null, cancellationToken)).Value : null;
        return Complete(status, picture, scheduling);
    }

    /// <summary>Completes the response of a local read, which is all there is while the cluster is unavailable.</summary>
    /// <param name="status">The response.</param>
    /// <param name="readFailure">Why the linearizable read failed; null if none was tried.</param>
    public static GetClusterStatusResponse CompleteLocal(GetClusterStatusResponse status, string? readFailure)
    {
        ClusterVerdict.MarkUnavailable(Complete(status, picture: null, scheduling: null).Health);
        if (readFailure is not null)
        {
            var reason = readFailure.Length > 0 ? readFailure : "the read timed out";
            status.Health.NodeFindings.Insert(0, Findings.OfCheck(NoAnswerCheck, Findings.Error(
                $"the cluster is not responding, so this report shows the local state of one node, which may be outdated: {reason}",
                "check that a majority of the nodes are running, and that --address lists all of them"))[0]);
        }

        return status;
    }

    /// <summary>Adds what an earlier release left out. The picture and the scheduling are null if they were not read.</summary>
    public static GetClusterStatusResponse Complete(GetClusterStatusResponse status, ClusterPicture? picture, GetSchedulingResponse? scheduling)
    {
        // A node that sends an overall status has run all checks itself.
        if (status.Health is { Status.Length: > 0 })
        {
            return status;
        }

        var isBasic = status.Health is null;
        status.Health ??= new ClusterHealth
        {
            Findings =
            {
                picture is null || scheduling is null ? [] : BasicChecks.Run(picture, scheduling, status.Counts),
                Findings.OfCheck(OldVersionCheck, Findings.Warning(OldVersionProblem, OldVersionRemedy)),
            },
        };
        foreach (var finding in status.Health.Findings)
        {
            finding.Degrades |= Findings.IsError(finding);
        }

        WorkerAddresses[] workers =
            [.. (picture?.Workers.Values ?? []).Select(worker => new WorkerAddresses(worker.WorkerId, worker.GrpcAddress, worker.RaftAddress, worker.State == "retired"))];
        ClusterVerdict.Complete(status, AddressCheckers.CheckWorkers(workers), isServing: true);
        if (isBasic && status.Health.Status == ClusterVerdict.Healthy)
        {
            status.Health.Status = UnknownStatus;
        }

        return status;
    }
}
