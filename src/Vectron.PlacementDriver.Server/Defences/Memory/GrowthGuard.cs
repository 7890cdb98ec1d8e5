using System.Collections.Immutable;
using Grpc.Core;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Diagnostics;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Idempotency;
using Vectron.PlacementDriver.StateMachine.SplitMerge;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Server.Defences.Memory;

/// <summary>
/// Refuses what makes the state larger while a member is short of memory. Each node decides before it proposes, so
/// the nodes need not agree.
/// </summary>
internal sealed class GrowthGuard(IReplicationHost replication, MemberMonitor members) : IDisposable
{
    // Its holder is the only caller that adds to pendingBytes, or waits for it to shrink.
    private readonly SemaphoreSlim turn = new(1);

    // The growth that this node has proposed, and that its state may not show yet.
    private long pendingBytes;
    private TaskCompletionSource nextRelease = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Whether all members have the memory for a small growth, such as a split.</summary>
    public bool AllowsGrowth => MemoryUse.Find(replication.Current, members.Reports)?.HasRoomFor(0) ?? true;

    /// <summary>Whether a command is of a kind that can be refused.</summary>
    public static bool Guards(Command command) =>
        command is CreateCollection or SetCollectionPlacement or SplitCollection;

    /// <summary>Throws RESOURCE_EXHAUSTED if a member lacks the memory for what a command adds to a state.</summary>
    public async Task ThrowIfRefusedAsync(
        Command command, PlacementSnapshot state, DateTime deadline, CancellationToken cancellationToken) =>
        ThrowIfRefused(command, key: null, state, await members.GetCompleteReportsAsync(deadline, cancellationToken));

    /// <summary>Proposes a command like <see cref="IReplicationHost.ProposeAsync"/>, unless it is refused.</summary>
    public async Task<CommittedCommand> ProposeAsync(
        Command command, IdempotencyKey? key, string? by, DateTime deadline, CancellationToken cancellationToken)
    {
        var reports = await members.GetCompleteReportsAsync(deadline, cancellationToken);
        long? reservedBytes;
        while ((reservedBytes = await TryReserveAsync(command, key, reports, cancellationToken)) is null)
        {
            // This node may not have seen a deletion, or the first attempt of this call. So only the latest state can
            // justify a refusal.
            ThrowIfRefused(command, key, await replication.ReadAsync(deadline, cancellationToken), reports);
        }

        try
        {
            return await replication.ProposeAsync(command, key, by, deadline, cancellationToken);
        }
        finally
        {
            Release(reservedBytes.Value);
        }
    }

    /// <inheritdoc/>
    public void Dispose() => turn.Dispose();

    private static void ThrowIfRefused(
        Command command, IdempotencyKey? key, PlacementSnapshot state, ImmutableArray<MemberReport> reports)
    {
        var addedBytes = GetAddedBytes(command, key, state);
        if (addedBytes > 0 && MemoryUse.Find(state, reports) is { } use && !use.HasRoomFor(addedBytes))
        {
            throw new RpcException(new Status(StatusCode.ResourceExhausted, use.DescribeRefusal(addedBytes)));
        }
    }

    // A repeated key gets its stored outcome, and so adds nothing.
    private static long GetAddedBytes(Command command, IdempotencyKey? key, PlacementSnapshot state) =>
        key is not null && state.Idempotency.ByKey.ContainsKey(key.Value) ? 0 : MemoryEstimate.OfGrowth(command, state);

    // Returns null if there is no room.
    private async Task<long?> TryReserveAsync(
        Command command, IdempotencyKey? key, ImmutableArray<MemberReport> reports, CancellationToken cancellationToken)
    {
        await turn.WaitAsync(cancellationToken);
        try
        {
            while (true)
            {
                // Read the state last. A proposal that ends meanwhile then counts twice, and is never missed.
                var released = Volatile.Read(ref nextRelease).Task;
                var earlierBytes = Interlocked.Read(ref pendingBytes);
                var state = replication.Current;
                var addedBytes = GetAddedBytes(command, key, state);
                if (addedBytes == 0 || MemoryUse.Find(state, reports) is not { } use)
                {
                    return 0;
                }

                if (!use.HasRoomFor(addedBytes))
                {
                    return null;
                }

                // All members may get a burst at once, so each proposes only its part of the room at a time.
                var ownRoomBytes = (use.LimitBytes - use.NeededBytes) / reports.Length;
                if (earlierBytes == 0 || earlierBytes + addedBytes <= ownRoomBytes)
                {
                    _ = Interlocked.Add(ref pendingBytes, addedBytes);
                    return addedBytes;
                }

                await released.WaitAsync(cancellationToken);
            }
        }
        finally
        {
            _ = turn.Release();
        }
    }

    private void Release(long bytes)
    {
        _ = Interlocked.Add(ref pendingBytes, -bytes);
        Interlocked.Exchange(ref nextRelease, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();
    }
}
