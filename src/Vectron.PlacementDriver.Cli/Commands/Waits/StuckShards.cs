using Grpc.Core;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Cli.Commands.Waits;

/// <summary>Notices when none of the shards that a wait needs can go on without the operator.</summary>
/// <param name="findObstacle">Asks why a shard needs the operator; null if the shard may still go on.</param>
/// <param name="time">The clock.</param>
internal sealed class StuckShards(Func<ShardView, CancellationToken, Task<string?>> findObstacle, TimeProvider time)
{
    /// <summary>How long the shards must be stuck, so that the next heartbeats can change the verdict.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(15);

    // A move's other phases end by themselves.
    private const string RemovalDuePhase = "removal due";

    // Each question makes the driver plan.
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    private long lastCheckTimestamp = time.GetTimestamp();
    private long? stuckSinceTimestamp;

    // This shard is asked about first, because one shard that may go on answers the whole question.
    private ulong hopefulShardId;

    /// <summary>Creates a check that asks the session's driver.</summary>
    public StuckShards(Session session)
        : this((shard, token) => FetchObstacleAsync(session, shard, token), TimeProvider.System)
    {
    }

    /// <summary>Says why the shards are stuck; null if the wait must go on.</summary>
    /// <param name="needingMoves">The shards that need a move, or have one.</param>
    /// <param name="copyObstacles">For each shard that only needs complete copies, its obstacle; null for none.</param>
    /// <param name="cancellationToken">Cancels the questions.</param>
    public async Task<string?> CheckAsync(
        ShardView[] needingMoves, string?[] copyObstacles, CancellationToken cancellationToken)
    {
        var count = needingMoves.Length + copyObstacles.Length;
        if (count == 0 || needingMoves.Any(IsAdvancing) || copyObstacles.Contains(null))
        {
            stuckSinceTimestamp = null;
            return null;
        }

        if (time.GetElapsedTime(lastCheckTimestamp) < Interval)
        {
            return null;
        }

        var obstacle = needingMoves.Length > 0
            ? await FindObstacleOfAllAsync(needingMoves, cancellationToken)
            : copyObstacles[0];
        lastCheckTimestamp = time.GetTimestamp();
        if (obstacle is null)
        {
            stuckSinceTimestamp = null;
            return null;
        }

        stuckSinceTimestamp ??= lastCheckTimestamp;
        return time.GetElapsedTime(stuckSinceTimestamp.Value) < Patience
            ? null
            : $"{Plural.Of(count, "shard")} cannot go on without you. {obstacle}";
    }

    /// <summary>Ends a wait that needs only the moves of these shards, if they are stuck; null if it goes on.</summary>
    public async Task<(ExitCode Code, string Message)?> CheckMovesAsync(
        ShardView[] shards, CancellationToken cancellationToken) =>
        await CheckAsync(shards, copyObstacles: [], cancellationToken) is { } obstacle ? (ExitCode.No, obstacle) : null;

    private static bool IsAdvancing(ShardView shard) => shard.Move is { Phase: not RemovalDuePhase };

    private static async Task<string?> FetchObstacleAsync(
        Session session, ShardView shard, CancellationToken cancellationToken)
    {
        try
        {
            var request = new ExplainShardRequest { ShardId = shard.ShardId };
            var explanation = (await session.Admin.ExplainShardAsync(request, null, cancellationToken)).Value;
            return explanation.OperatorObstacle.Length > 0 ? explanation.OperatorObstacle : null;
        }
        catch (PlacementDriverException failure) when (failure.StatusCode == StatusCode.NotFound)
        {
            // The shard was deleted after the watch had sent its state.
            return null;
        }
    }

    private async Task<string?> FindObstacleOfAllAsync(ShardView[] shards, CancellationToken cancellationToken)
    {
        string? example = null;
        foreach (var shard in shards.OrderBy(shard => shard.ShardId != hopefulShardId).ThenBy(shard => shard.ShardId))
        {
            if (await findObstacle(shard, cancellationToken) is not { } obstacle)
            {
                hopefulShardId = shard.ShardId;
                return null;
            }

            example ??= $"Shard {shard.ShardId}: {obstacle}";
        }

        return example;
    }
}
