using System.Collections.Immutable;
using System.CommandLine;
using System.Globalization;
using Grpc.Core;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Cli.Commands.Workers;

/// <summary><c>worker drain|undrain|maintenance|remove|disk-lost|confirm ID</c>: changes the state of one worker.</summary>
/// <remarks>
/// A <see cref="DryRunRequest"/> only wraps a change. With <c>--dry-run</c> the change is simulated. Otherwise
/// <see cref="ChangeCommand.Execute"/> unwraps it and carries it out.
/// </remarks>
internal static class WorkerCommand
{
    private const int MaxListedShards = 5;

    // A retired worker needs a new id. It cannot start with a new id until its old data has been deleted.
    private const string RestartAdvice = "start it with an empty data directory to get a new id";

    /// <summary>Builds the command and its subcommands.</summary>
    public static Command Build() => new("worker", "Drains, removes or replaces one worker")
    {
        DrainCommand.Build(), BuildUndrain(), BuildRemove(), MaintenanceCommand.Build(), BuildDiskLost(), ConfirmCommand.Build(),
    };

    private static Command BuildUndrain()
    {
        var id = WorkerReference.CreateArgument();
        var command = new Command(
            "undrain",
            "Stops a drain. Replicas that have already moved do not return, because a worker "
            + "cannot rejoin a shard that it has left")
        {
            id,
        };
        return new ChangeCommand
        {
            BuildRequests = ChangeCommand.SingleRequest(session => new DryRunRequest
            {
                UndrainWorker = new UndrainWorkerRequest { WorkerId = session.GetRequired(id) },
            }),
            Execute = async (session, change, cancellationToken) =>
            {
                await session.Admin.UndrainWorkerAsync(change.UndrainWorker, call: null, cancellationToken);
                return new ChangeCommand.Result($"worker {change.UndrainWorker.WorkerId} is no longer draining");
            },
            ShouldShowWarnings = true,
        }.AttachTo(command);
    }

    private static Command BuildRemove()
    {
        var id = WorkerReference.CreateArgument();
        var command = new Command("remove", "Removes a worker from the cluster; refused while it holds replicas")
        {
            id,
        };
        return new ChangeCommand
        {
            BuildRequests = ChangeCommand.SingleRequest(session => new DryRunRequest
            {
                RemoveWorker = new RemoveWorkerRequest { WorkerId = session.GetRequired(id) },
            }),
            Execute = async (session, change, cancellationToken) =>
            {
                await session.Client.RemoveWorkerAsync(change.RemoveWorker, call: null, cancellationToken);
                return new ChangeCommand.Result($"worker {change.RemoveWorker.WorkerId} is removed");
            },
        }.AttachTo(command);
    }

    private static Command BuildDiskLost()
    {
        var id = WorkerReference.CreateArgument();
        DryRunRequest BuildRequest(Session session) =>
            new() { DeclareDiskLost = new DeclareDiskLostRequest { WorkerId = session.GetRequired(id) } };
        var command = new Command(
            "disk-lost", "Declares that a worker's data disk is permanently lost: its replicas are replaced")
        {
            id,
        };
        return new ChangeCommand
        {
            BuildRequests = ChangeCommand.SingleRequest(BuildRequest),
            DescribeIrreversibleEffects = async (session, cancellationToken) =>
            {
                var worker = session.GetRequired(id);
                var heartbeat = await DescribeHeartbeatIfHealthyAsync(session, worker, cancellationToken);

                // Print the driver's warnings now, so that the operator sees them before the prompt.
                await ChangeCommand.ShowWarningsAsync(session, BuildRequest(session), cancellationToken);
                return $"This retires worker {worker} permanently, "
                    + $"and any data that exists only on its disk is lost.{heartbeat}";
            },
            Execute = DeclareDiskLostAsync,
            GetDryRunNotes = (session, cancellationToken) =>
                DescribeStopImpactAsync(session, session.GetRequired(id), cancellationToken),
            IsLongRunning = true,
        }.AttachTo(command);
    }

    private static async Task<ChangeCommand.Result> DeclareDiskLostAsync(
        Session session, DryRunRequest change, CancellationToken cancellationToken)
    {
        var worker = change.DeclareDiskLost.WorkerId;
        await session.Admin.DeclareDiskLostAsync(change.DeclareDiskLost, call: null, cancellationToken);
        return new ChangeCommand.Result(
            Message: $"worker {worker} is retired; {RestartAdvice}",
            ProgressLabel: $"replicas on worker {worker}",
            CountRemaining: picture => DrainCommand.CountReplicasToMove(picture, worker),
            FinalMessage: $"worker {worker} is retired and its replicas are replaced; {RestartAdvice}");
    }

    // A worker usually stops sending heartbeats when it loses its disk. So if this worker is still healthy, the
    // operator may have given the wrong id.
    private static async Task<string> DescribeHeartbeatIfHealthyAsync(
        Session session, string id, CancellationToken cancellationToken)
    {
        var picture = await ClusterStateReader.FetchAsync(session, cancellationToken);
        if (!ulong.TryParse(id, NumberStyles.None, CultureInfo.InvariantCulture, out var workerId))
        {
            return "";
        }

        if (!picture.Workers.TryGetValue(workerId, out var worker) || !worker.Healthy)
        {
            return "";
        }

        var seconds = Math.Max(0, picture.ClockUnixMs - worker.LastHeartbeatUnixMs) / 1000.0;
        var age = seconds.ToString("0.0", CultureInfo.InvariantCulture);
        return $" The worker is running at {worker.GrpcAddress} and sent a heartbeat {age} s ago: "
            + "check that this is the right worker.";
    }

    /// <summary>
    /// Describes how stopping a worker would affect its shards. Returns an empty array for a worker that the driver
    /// does not know, because such a worker holds no replicas.
    /// </summary>
    public static async Task<ImmutableArray<string>> DescribeStopImpactAsync(
        Session session, string id, CancellationToken cancellationToken)
    {
        try
        {
            var request = new CanStopRequest { WorkerIds = { id } };
            var response = await session.Admin.CanStopAsync(request, call: null, cancellationToken);
            return DescribeLoss(response.Value);
        }
        catch (PlacementDriverException notFound) when (notFound.StatusCode == StatusCode.NotFound)
        {
            return [];
        }
    }

    private static ImmutableArray<string> DescribeLoss(CanStopResponse stopImpact)
    {
        var exampleIds = string.Join(", ", stopImpact.LosingQuorum.Take(MaxListedShards));
        (int ShardCount, string Consequence)[] losses =
        [
            (stopImpact.ShardsLosingQuorum, $"lose their quorum (ids include {exampleIds})"),
            (stopImpact.ShardsLosingRedundancy, "serve with reduced redundancy"),
            (stopImpact.ShardsWithoutRefill, "have no eligible worker for a replacement replica"),
        ];
        var sentences = losses
            .Where(loss => loss.ShardCount > 0)
            .Select(loss =>
                $"Number of shards that would {loss.Consequence} while the worker is away: {loss.ShardCount}.");
        return [.. sentences];
    }
}
