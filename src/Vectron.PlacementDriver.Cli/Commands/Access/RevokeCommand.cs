using System.CommandLine;
using Grpc.Core;
using Vectron.PlacementDriver.Cli.Commands.Workers;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Cli.Commands.Access;

/// <summary><c>access revoke NAME</c>: locks a name out of the cluster.</summary>
internal static class RevokeCommand
{
    private const string WorkerPrefix = "worker/";

    private static readonly Argument<string> Name = new("name")
    {
        Description = "NAME in all roles, ROLE/NAME in one, or else a worker's id, address or host. Letter case counts",
    };

    private static readonly Option<bool> Force = new("--force") { Description = "Allow a name that no node knows" };

    /// <summary>Builds the command.</summary>
    public static Command Build() =>
        new Command("revoke", "Refuses every certificate and token of a name, on all nodes, until 'access admit'")
        {
            Name, Force, ChangeCommand.DryRun, Confirmation.Yes,
        }.WithReport(RunAsync);

    private static async Task<Report> RunAsync(Session session, CancellationToken cancellationToken)
    {
        var name = HolderName.RefuseToken(session.GetRequired(Name));
        await VersionGuard.CheckClusterAsync(session, cancellationToken);
        try
        {
            return await RevokeAsync(session, name, force: false, cancellationToken);
        }
        catch (PlacementDriverException unknown) when (unknown.StatusCode == StatusCode.NotFound)
        {
            if (await FindWorkerNameAsync(session, name, cancellationToken) is { } workerName)
            {
                return await RevokeAsync(session, workerName, force: false, cancellationToken);
            }

            if (!session.Get(Force) && !await WarnOfSilentNodesAsync(session, name, cancellationToken))
            {
                throw;
            }

            return await RevokeAsync(session, name, force: true, cancellationToken);
        }
    }

    // Only a silent node may know the name, and it must not hold up a revocation.
    private static async Task<bool> WarnOfSilentNodesAsync(Session session, string name, CancellationToken token)
    {
        var callers = await session.Admin.ListCallersAsync(new ListCallersRequest { Name = name }, call: null, token);
        foreach (var nodeId in callers.Value.SilentNodeIds)
        {
            CommandOutput.WriteError(
                $"warning: node {nodeId} did not answer, and no other node knows '{name}', so check its spelling");
        }

        return callers.Value.SilentNodeIds.Count > 0;
    }

    // A worker's credentials name its raft address, and other commands take its id, its gRPC address or its host.
    private static async Task<string?> FindWorkerNameAsync(Session session, string name, CancellationToken token)
    {
        var reference = name.StartsWith(WorkerPrefix, StringComparison.Ordinal) ? name[WorkerPrefix.Length..] : name;
        var workers = (await session.Client.ListWorkersAsync(new ListWorkersRequest(), null, token)).Value.Workers;
        var matches = workers.Where(worker => worker.WorkerId == reference || WorkerReference.Has(worker, reference));
        var addresses = matches.Select(worker => worker.RaftAddress).Distinct().ToArray();
        if (addresses.Length > 1)
        {
            throw new UsageException(
                $"'{name}' matches {addresses.Length} workers, so give one raft address, such as {addresses[0]}");
        }

        if (addresses is not [var address])
        {
            return null;
        }

        var running = workers.FirstOrDefault(each => each.RaftAddress == address && !each.Metadata.ContainsKey("down"));
        if (running is not null)
        {
            var risk = $"'{name}' means worker {running.WorkerId} at {address}, which is running. Once revoked, it "
                + "counts as dead, but stays in its shards' groups until it is replaced.";
            Confirmation.Warn(session, risk, shouldPrompt: !session.Get(ChangeCommand.DryRun));
        }

        return WorkerPrefix + address;
    }

    private static async Task<Report> RevokeAsync(Session session, string name, bool force, CancellationToken token)
    {
        var request = new RevokeNameRequest { Name = name, Force = force };
        if (session.Get(ChangeCommand.DryRun))
        {
            var dryRun = new DryRunRequest { RevokeName = request, SkipPlan = true };
            return DryRunReport.Of([await ChangeCommand.DryRunAsync(session, dryRun, token)], dangers: []);
        }

        var response = (await session.Admin.RevokeNameAsync(request, call: null, token)).Value;
        var entry = response.Revocation;
        string[] warnings = response.Enforced ? [] : ["the node runs without TLS, so it lets everybody in"];
        return new RevocationReport(
            entry.Name, entry.IssuedUpToUnixMs, entry.UntilAdmitted, [.. response.Matches], [.. warnings]);
    }
}
