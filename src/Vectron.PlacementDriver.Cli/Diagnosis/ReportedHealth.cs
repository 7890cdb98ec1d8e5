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

    /// <summary>The message that explains why the status is <see cref="UnknownStatus"/>.</summary>
    public const string OldVersionProblem =
        "the node that answered runs a version that is too old to report stopped replicas and incomplete copies, so only basic checks were made";

    /// <summary>What to do about <see cref="OldVersionProblem"/>.</summary>
    public const string OldVersionRemedy = "ask an upgraded node with --address";

    // How much of the health a node sends, from the oldest releases to the newest.
    private enum Coverage
    {
        Nothing,

        // The checks of nodes and addresses are missing, and so is the overall status.
        WorkersAndShards,

        Everything,
    }

    /// <summary>Runs the checks that the node lacks, and adds their findings to the node's response.</summary>
    /// <param name="status">The response.</param>
    /// <param name="picture">The cluster state; null to skip the basic checks and the check of addresses.</param>
    /// <param name="scheduling">The state of scheduling; null to skip the basic checks.</param>
    public static void AddMissingFindings(
        GetClusterStatusResponse status, ClusterPicture? picture, GetSchedulingResponse? scheduling)
    {
        var coverage = GetCoverage(status);
        if (coverage == Coverage.WorkersAndShards)
        {
            CheckAddressesAndCompleteVerdict(status, picture);
        }
        else if (coverage == Coverage.Nothing)
        {
            status.Health = CreateHealthForOldNode(picture, scheduling, status.Counts);
            CheckAddressesAndCompleteVerdict(status, picture);

            // The basic checks are too few to show that a cluster is healthy.
            if (status.Health.Status == ClusterVerdict.Healthy)
            {
                status.Health.Status = UnknownStatus;
            }
        }
    }

    /// <summary>Fetches what the missing checks need from the cluster, and then adds their findings.</summary>
    /// <param name="session">The session.</param>
    /// <param name="status">The response of a linearizable read.</param>
    /// <param name="isThorough">
    /// Whether to check the workers' addresses if the node lacks that check. This needs the whole state, which is slow
    /// to fetch in a large cluster.
    /// </param>
    /// <param name="cancellationToken">Cancels the calls.</param>
    public static async Task FetchAndAddMissingFindingsAsync(
        Session session, GetClusterStatusResponse status, bool isThorough, CancellationToken cancellationToken)
    {
        var coverage = GetCoverage(status);
        var needsBasicChecks = coverage == Coverage.Nothing;
        var needsAddressCheck = coverage == Coverage.WorkersAndShards && isThorough;
        var needsPicture = needsBasicChecks || needsAddressCheck;

        var picture = needsPicture ? await ClusterStateReader.FetchAsync(session, cancellationToken) : null;
        var scheduling = needsBasicChecks ? await session.FetchSchedulingAsync(cancellationToken) : null;
        AddMissingFindings(status, picture, scheduling);
    }

    /// <summary>Adds the findings that need no call to the cluster, and marks the cluster as unavailable.</summary>
    /// <param name="status">The response of a local read, which is all there is while the cluster is down.</param>
    /// <param name="readFailure">
    /// Why the linearizable read failed; empty if it timed out, and null if none was tried.
    /// </param>
    public static void AddFindingsAndMarkUnavailable(GetClusterStatusResponse status, string? readFailure)
    {
        AddMissingFindings(status, picture: null, scheduling: null);
        ClusterVerdict.MarkUnavailable(status.Health);
        if (readFailure is not null)
        {
            status.Health.NodeFindings.Insert(0, CreateNoAnswerFinding(readFailure));
        }
    }

    private static Coverage GetCoverage(GetClusterStatusResponse status) => status.Health switch
    {
        null => Coverage.Nothing,
        { Status: "" } => Coverage.WorkersAndShards,
        _ => Coverage.Everything,
    };

    private static ClusterHealth CreateHealthForOldNode(
        ClusterPicture? picture, GetSchedulingResponse? scheduling, ClusterCounts counts)
    {
        var health = new ClusterHealth();
        if (picture is not null && scheduling is not null)
        {
            health.Findings.AddRange(BasicChecks.Run(picture, scheduling, counts));
        }

        var oldVersionWarning = Findings.Warning(OldVersionProblem, OldVersionRemedy);
        oldVersionWarning.Check = Checks.HealthUnknown.Name;
        health.Findings.Add(oldVersionWarning);
        return health;
    }

    private static void CheckAddressesAndCompleteVerdict(GetClusterStatusResponse status, ClusterPicture? picture)
    {
        // The overall status is derived from the Degrades flags, and every error must make the cluster degraded.
        foreach (var error in status.Health.Findings.Where(Findings.IsError))
        {
            error.Degrades = true;
        }

        var workers = picture?.Workers.Values ?? [];
        var addressFindings = AddressCheckers.CheckWorkers(workers.Select(GetAddresses).ToArray());

        // Complete adds the findings about nodes and sets the overall status.
        // Only the caller knows whether the node serves. AddFindingsAndMarkUnavailable handles a node that does not.
        ClusterVerdict.Complete(status, addressFindings, isServing: true);
    }

    private static WorkerAddresses GetAddresses(WorkerView worker) => new(
        worker.WorkerId, worker.GrpcAddress, worker.RaftAddress, IsRetired: worker.State == StatusWords.StateRetired);

    private static HealthFinding CreateNoAnswerFinding(string readFailure)
    {
        var reason = readFailure.Length > 0 ? readFailure : "the read timed out";
        var finding = Findings.Error(
            problem: "the cluster is not responding, so this report shows the local state of one node, "
                + $"which may be outdated: {reason}",
            advice: "check that a majority of the nodes are running, and that --address lists all of them");
        finding.Check = Checks.NoAnswer.Name;
        return finding;
    }
}
