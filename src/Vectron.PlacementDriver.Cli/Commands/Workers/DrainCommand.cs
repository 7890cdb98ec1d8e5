using System.CommandLine;
using System.Globalization;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Cli.Commands.Workers;

/// <summary><c>worker drain ID</c>: moves every replica off a worker.</summary>
internal static class DrainCommand
{
    private const int MaxExplainedMoves = 3;

    /// <summary>Builds the command.</summary>
    public static Command Build()
    {
        var worker = WorkerReference.CreateArgument();
        DryRunRequest BuildRequest(Session session) => new() { DrainWorker = new DrainWorkerRequest { WorkerId = session.GetRequired(worker) } };
        return new ChangeCommand
        {
            BuildRequests = ChangeCommand.SingleRequest(BuildRequest),
            DescribeRisk = (session, cancellationToken) => DiscardWarning.DescribeMoveAsync(session, BuildRequest(session), cancellationToken),
            Execute = async (session, change, cancellationToken) =>
            {
                var id = change.DrainWorker.WorkerId;
                await session.Client.DrainWorkerAsync(change.DrainWorker, null, cancellationToken);
                var replicaCount = CountReplicas(await ClusterStateReader.FetchAsync(session, cancellationToken), id);
                if (session.Get(ChangeWaiter.WaitOption))
                {
                    await WarnIfDrainPausedAsync(session, cancellationToken);
                }

                var (worker, seenPhases) = (ulong.Parse(id, CultureInfo.InvariantCulture), new HashSet<(ulong ShardId, long SinceUnixMs)>());
                return new ChangeCommand.Result(
                    $"worker {id} is draining (replicas to move: {replicaCount})",
                    $"replicas on worker {id}",
                    picture => CountHeldReplicas(picture, worker),
                    $"worker {id} no longer holds replicas: it may be stopped and removed")
                {
                    FindAbortReason = CreateUndrainDetector(worker),
                    ExplainStall = token => ExplainStallAsync(session, worker, seenPhases, token),
                };
            },
            ShouldShowWarnings = true,
            IsLongRunning = true,
        }.AttachTo(new Command(
            "drain", "Moves every replica off a worker, which keeps serving until the moves finish. Once the worker has left a shard, it can never rejoin that shard under its current id") { worker });
    }

    private static async Task WarnIfDrainPausedAsync(Session session, CancellationToken cancellationToken)
    {
        var scheduling = await session.Admin.GetSchedulingAsync(new GetSchedulingRequest(), null, cancellationToken);
        if (scheduling.Value.Pauses.FirstOrDefault(paused => paused.Kind == "drain") is { } pause)
        {
            CommandOutput.WriteNote($"draining has been paused since {Display.FormatTime(pause.SinceUnixMs)}{(pause.Reason.Length > 0 ? $" ({pause.Reason})" : "")}: nothing moves until you run 'vectron-pd scheduling resume drain'");
        }
    }

    // Explains the worker's moves that are in the same phase as at an earlier call. If the worker has no moves, returns
    // the driver's health findings about the worker.
    private static async Task<IEnumerable<string>> ExplainStallAsync(
        Session session, ulong worker, HashSet<(ulong ShardId, long SinceUnixMs)> seenPhases, CancellationToken cancellationToken)
    {
        var progress = (await session.Admin.GetProgressAsync(new GetProgressRequest(), null, cancellationToken)).Value;
        var moves = progress.Moves.Where(move => move.SourceWorkerId == worker).ToArray();
        if (moves.Length > 0)
        {
            // Add returns false for a phase that an earlier call has already seen.
            var stalled = moves.Where(move => !seenPhases.Add((move.ShardId, move.PhaseSinceUnixMs))).ToArray();
            return stalled.Take(MaxExplainedMoves).Select(move => $"shard {move.ShardId} is waiting: {move.WaitsFor}");
        }

        var health = (await session.Admin.GetClusterStatusAsync(null, cancellationToken)).Value.Health;
        var findings = health?.Findings.Where(finding => finding.WorkerIds.Contains(worker)).ToArray() ?? [];
        var outlooks = findings.Select(finding => finding.Outlook).Where(outlook => outlook.Length > 0).ToArray();
        return findings.Where(finding => finding.Degrades).Select(finding => $"{finding.Problem}; {finding.Advice}")
            .Concat(outlooks.Length > 0 ? outlooks : progress.Sentences);
    }

    /// <summary>
    /// Creates a function that checks whether the drain was cancelled. The function returns a message if so, and null
    /// otherwise. Older drivers report draining only in the worker's <c>State</c> field, or not at all.
    /// </summary>
    internal static Func<ClusterPicture, string?> CreateUndrainDetector(ulong worker)
    {
        var wasDraining = false;
        return picture =>
        {
            if (!picture.Workers.TryGetValue(worker, out var view))
            {
                return null;
            }

            wasDraining |= view.Draining || view.State == "draining";

            // A driver that reports health also sends the Draining flag.
            var reportsHealth = view.Health.Length > 0;
            var isUndrained = reportsHealth ? !view.Draining : view.State is "ready" or "joining";
            return wasDraining && isUndrained
                ? $"worker {worker} is no longer draining: the drain was cancelled (remaining replicas: {view.Replicas})"
                : null;
        };
    }

    /// <summary>
    /// Counts the replicas that a worker must drop before it can be removed. This includes replicas of shards that no
    /// longer list the worker as a member.
    /// </summary>
    internal static int CountHeldReplicas(ClusterPicture picture, ulong worker) =>
        picture.Workers.TryGetValue(worker, out var view) ? view.Replicas : 0;

    /// <summary>Counts a worker's replicas, excluding the replicas of deleted collections.</summary>
    /// <param name="picture">The cluster state.</param>
    /// <param name="worker">The id of a current or former worker.</param>
    public static int CountReplicas(ClusterPicture picture, string worker)
    {
        var id = ulong.Parse(worker, CultureInfo.InvariantCulture);
        return picture.Shards.Values.Count(shard => !shard.Retiring && shard.Replicas.Contains(id));
    }
}
