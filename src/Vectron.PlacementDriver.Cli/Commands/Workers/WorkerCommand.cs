using System.Collections.Immutable;
using System.CommandLine;
using System.Globalization;
using Grpc.Core;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Cli.Commands.Workers;

/// <summary><c>worker drain|undrain|maintenance|remove|disk-lost|confirm ID</c>: changes the state of one worker.</summary>
internal static class WorkerCommand
{
    private const int MaxListedShards = 5;

    // A worker cannot start under a new id while it still has its old data.
    private const string RestartAdvice = "start it with an empty data directory to get a new id";

    /// <summary>Builds the command and its subcommands.</summary>
    public static Command Build() => new("worker", "Drains, removes or replaces one worker")
    {
        DrainCommand.Build(), Undrain(), Remove(), MaintenanceCommand.Build(), DiskLost(), ConfirmCommand.Build(),
    };

    private static Command Undrain()
    {
        var id = Id();
        return new Change
        {
            BuildRequests = Change.SingleRequest(session => new DryRunRequest { UndrainWorker = new UndrainWorkerRequest { WorkerId = session.GetRequired(id) } }),
            Execute = async (session, change, cancellationToken) =>
            {
                await session.Admin.UndrainWorkerAsync(change.UndrainWorker, null, cancellationToken);
                return new Change.Done($"worker {change.UndrainWorker.WorkerId} is no longer draining");
            },
            ShowsWarnings = true,
        }.AttachTo(new Command("undrain", "Stops a drain. Replicas that have moved do not return: a shard never takes a former member back") { id });
    }

    private static Command Remove()
    {
        var id = Id();
        return new Change
        {
            BuildRequests = Change.SingleRequest(session => new DryRunRequest { RemoveWorker = new RemoveWorkerRequest { WorkerId = session.GetRequired(id) } }),
            Execute = async (session, change, cancellationToken) =>
            {
                await session.Client.RemoveWorkerAsync(change.RemoveWorker, null, cancellationToken);
                return new Change.Done($"worker {change.RemoveWorker.WorkerId} is removed");
            },
        }.AttachTo(new Command("remove", "Removes a worker from the list; refused while it holds replicas") { id });
    }

    private static Command DiskLost()
    {
        var id = Id();
        return new Change
        {
            BuildRequests = Change.SingleRequest(session => new DryRunRequest { DeclareDiskLost = new DeclareDiskLostRequest { WorkerId = session.GetRequired(id) } }),
            DescribeDestruction = async (session, cancellationToken) =>
                $"This retires worker {session.GetRequired(id)} for good, and any data that exists only on its disk is lost.{await DescribeLastHeartbeatAsync(session, session.GetRequired(id), cancellationToken)}",
            Execute = async (session, change, cancellationToken) =>
            {
                var worker = change.DeclareDiskLost.WorkerId;
                await session.Admin.DeclareDiskLostAsync(change.DeclareDiskLost, null, cancellationToken);
                return new Change.Done(
                    $"worker {worker} is retired; {RestartAdvice}",
                    $"replicas on worker {worker}",
                    picture => DrainCommand.CountReplicas(picture, worker),
                    $"worker {worker} is retired and its replicas are replaced; {RestartAdvice}");
            },
            DryRunNotes = (session, cancellationToken) => DescribeStopImpactAsync(session, session.GetRequired(id), cancellationToken),
            IsLongRunning = true,
        }.AttachTo(new Command("disk-lost", "Declares that a worker's data disk is lost for good: its replicas are replaced") { id });
    }

    // A worker that lost its disk rarely sends heartbeats. If this worker is still healthy, the operator may have given
    // the wrong id.
    private static async Task<string> DescribeLastHeartbeatAsync(Session session, string id, CancellationToken cancellationToken)
    {
        var picture = await Pictures.FetchAsync(session, cancellationToken);
        return ulong.TryParse(id, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            && picture.Workers.TryGetValue(number, out var worker) && worker.Healthy
            ? string.Create(CultureInfo.InvariantCulture, $" The worker is running at {worker.RaftAddress} and sent a heartbeat {Math.Max(0, picture.ClockUnixMs - worker.LastHeartbeatUnixMs) / 1000.0:0.0} s ago: check that this is the right worker.")
            : "";
    }

    /// <summary>
    /// Describes what the shards lose while a worker is away. Returns nothing for an unknown worker, because a worker
    /// that the driver has forgotten holds no replicas.
    /// </summary>
    public static async Task<ImmutableArray<string>> DescribeStopImpactAsync(Session session, string id, CancellationToken cancellationToken)
    {
        try
        {
            var answer = await session.Admin.CanStopAsync(new CanStopRequest { WorkerIds = { id } }, null, cancellationToken);
            return DescribeLoss(answer.Value);
        }
        catch (PlacementDriverException unknown) when (unknown.StatusCode == StatusCode.NotFound)
        {
            return [];
        }
    }

    private static ImmutableArray<string> DescribeLoss(CanStopResponse forecast)
    {
        (int Shards, string What)[] losses =
        [
            (forecast.ShardsLosingQuorum, $"lose their quorum, including shards {string.Join(", ", forecast.LosingQuorum.Take(MaxListedShards))}"),
            (forecast.ShardsLosingRedundancy, "serve with reduced redundancy"),
            (forecast.ShardsWithoutRefill, "cannot get another replica, because no other worker is eligible"),
        ];
        return [.. losses.Where(loss => loss.Shards > 0).Select(loss => $"While it is away, {loss.Shards} shards {loss.What}.")];
    }

    /// <summary>Creates the argument for the worker's id.</summary>
    public static Argument<string> Id() => new("id") { Description = "The worker's id" };
}
