using Grpc.Core;
using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Domain.Serialization;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Proposals;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Storage;

namespace Vectron.PlacementDriver.Replication.Integrity;

/// <summary>
/// Reports this node's state hashes when the leader compares the nodes' states. If this node's hash differs from the
/// majority's, the node is quarantined: it gives up leadership, stops serving, and marks its data directory as
/// unusable.
/// </summary>
internal sealed class Quarantine(
    RaftNode node, ReplicatedPlacement placement, StateDigests digests, ulong nodeId, ILogger logger)
{
    private string reason = string.Empty;

    /// <summary>Why this node must not serve; empty if it is not quarantined.</summary>
    public string Reason => Volatile.Read(ref reason);

    /// <summary>Answers the leader's comparison request.</summary>
    public async Task<CompareStateResponse> HandleCompareStateAsync(CompareStateRequest request, ServerCallContext context)
    {
        await HashIfAppliedAsync(request.WantedIndex).WaitAsync(context.CancellationToken);
        if ((request.VersionedVerdict ?? request.Verdict) is { } verdict)
        {
            await QuarantineOnMismatchAsync(verdict.Index, DigestFields.ToStateHash(verdict));
        }

        var response = new CompareStateResponse();
        foreach (var (index, hash) in digests.RecentHashes)
        {
            DigestFields.Add(response, index, hash);
        }

        return response;
    }

    /// <summary>
    /// Hashes the current state if this node has applied the log up to the given index. The hash is stored under that
    /// index, or under the index of the last applied write if that is higher. Index 0 requests no hash.
    /// </summary>
    public Task HashIfAppliedAsync(long index)
    {
        // Read the applied index before the state. A new state is published before the applied index advances, so the
        // state that is read afterwards contains every write up to that index.
        var isApplied = index > 0 && index <= node.AppliedIndex;
        var current = placement.Current;

        // The state's AppliedIndex is that of its last write. The node's also counts entries without commands.
        return isApplied ? digests.HashAsync(current, Math.Max(index, current.AppliedIndex)) : Task.CompletedTask;
    }

    /// <summary>
    /// Quarantines this node if its hash differs from the majority's hash. Does nothing if this node has no hash for
    /// that index.
    /// </summary>
    public async Task QuarantineOnMismatchAsync(long index, StateHash expected)
    {
        if (!digests.RecentHashes.TryGetValue(index, out var actual) || actual.Version != expected.Version || actual == expected)
        {
            return;
        }

        var mismatch = new StateMismatch(index, actual.Hash, expected.Hash);
        var wasQuarantined = Interlocked.CompareExchange(ref reason, mismatch.Describe(), string.Empty).Length > 0;
        if (wasQuarantined)
        {
            return;
        }

        ReplicationMetrics.Quarantines.Add(1);
        IntegrityLog.Quarantined(logger, nodeId, Reason);
        await node.QuarantineAsync(mismatch, node.Lifetime);
    }
}
