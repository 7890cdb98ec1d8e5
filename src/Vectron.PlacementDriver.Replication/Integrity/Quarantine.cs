using Grpc.Core;
using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Proposals;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Storage;
using Vectron.PlacementDriver.StateMachine.Serialization;

namespace Vectron.PlacementDriver.Replication.Integrity;

/// <summary>
/// Reports this node's state hashes when the leader compares the nodes' states. If this node's hash differs from the
/// majority's, the node is quarantined: it gives up leadership, stops serving, and marks its data directory as
/// unusable.
/// </summary>
internal sealed class Quarantine(
    RaftNode node, ReplicatedPlacement placement, StateDigests digests, ulong nodeId, ILogger logger)
{
    /// <summary>The index that a comparison request carries if it asks for no new hash.</summary>
    public const long NoHashWanted = 0;

    private string reason = string.Empty;

    /// <summary>Why this node must not serve; empty if it is not quarantined.</summary>
    public string Reason => Volatile.Read(ref reason);

    /// <summary>
    /// Returns this node's recent hashes to the leader. The request may ask for a new hash first. It may also carry a
    /// verdict: the majority's hash, if a hash that this node returned earlier differs from it.
    /// </summary>
    public async Task<CompareStateResponse> HandleCompareStateAsync(CompareStateRequest request, ServerCallContext context)
    {
        await HashIfAppliedAsync(request.WantedIndex).WaitAsync(context.CancellationToken);
        if (request.VersionedVerdict is { } verdict)
        {
            await QuarantineOnMismatchAsync(verdict.Index, new StateHash((int)verdict.Version, verdict.Hash));
        }

        var response = new CompareStateResponse();
        foreach (var (index, hash) in digests.RecentHashes)
        {
            response.VersionedDigests.Add(
                new StateDigest { Index = index, Hash = hash.Hash, Version = (uint)hash.Version });
        }

        return response;
    }

    /// <summary>
    /// Hashes the current state if this node has applied the log up to the given index.
    /// </summary>
    public Task HashIfAppliedAsync(long index)
    {
        var isHashWanted = index > NoHashWanted;
        if (!isHashWanted)
        {
            return Task.CompletedTask;
        }

        if (node.AppliedIndex < index)
        {
            return Task.CompletedTask;
        }

        // Read the state only after the check above. A new state is published before the node's applied index advances,
        // so this state contains every write up to the index.
        var state = placement.Current;

        // The state's own index advances only with writes. Suppose that index 100 is wanted. If the last write was at
        // 98, this is also the state at 100. If it was at 103, the state at 100 is gone, so the hash is for 103.
        var lastWriteIndex = state.AppliedIndex;
        var hashIndex = Math.Max(index, lastWriteIndex);
        return digests.HashAsync(state, hashIndex);
    }

    /// <summary>
    /// Quarantines this node if its hash differs from the majority's hash. Does nothing if this node has no hash for
    /// that index.
    /// </summary>
    public async Task QuarantineOnMismatchAsync(long index, StateHash expected)
    {
        if (!digests.RecentHashes.TryGetValue(index, out var actual))
        {
            return;
        }

        // Hashes of different versions cover different parts of the state.
        var isComparable = actual.Version == expected.Version;
        if (!isComparable || actual == expected)
        {
            return;
        }

        var mismatch = new StateMismatch(index, actual.Hash, expected.Hash);
        var previousReason = Interlocked.CompareExchange(ref reason, mismatch.Describe(), comparand: string.Empty);
        var wasQuarantined = previousReason.Length > 0;
        if (wasQuarantined)
        {
            return;
        }

        ReplicationMetrics.Quarantines.Add(1);
        IntegrityLog.Quarantined(logger, nodeId, Reason);
        await node.QuarantineAsync(mismatch, node.Lifetime);
    }
}
