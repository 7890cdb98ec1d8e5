using System.Collections.Immutable;
using Grpc.Core;
using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Domain.Serialization;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Proposals;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Integrity;

/// <summary>
/// Handles the leader's side of the state comparison. It collects the nodes' hashes and notifies any node whose hash
/// differs from the majority's. If no hash has a majority, it only logs the difference. When there are no writes, it
/// also asks the nodes to hash their current state, because their periodic hashes may not cover the latest entries.
/// </summary>
internal sealed class StateComparison(
    RaftNode node, ReplicatedPlacement placement, StateDigests digests, Quarantine quarantine, ulong nodeId, TimeSpan interval,
    TimeProvider time, ILogger logger)
{
    private long previousAppliedIndex;
    private (long Index, int NodeCount) lastCompared;
    private long lastNoMajorityIndex;

    /// <summary>Runs until the node stops, and compares states at regular intervals while it is the leader.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(interval, time);
        try
        {
            while (await timer.WaitForNextTickAsync(cancellationToken))
            {
                if (node.IsLeader)
                {
                    await CompareOnceAsync(cancellationToken);
                }
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // The node is stopping.
        }
    }

    /// <summary>Requests the hashes that each member has computed so far, and compares them.</summary>
    public async Task CompareOnceAsync(CancellationToken cancellationToken)
    {
        var lastWriteIndex = placement.Current.AppliedIndex;
        var isIdle = lastWriteIndex == Interlocked.Exchange(ref previousAppliedIndex, lastWriteIndex);

        // Ask for new hashes only if nothing was written since the last comparison. Index 0 asks for none.
        var highestIndex = await CollectAndCompareAsync(isIdle ? lastWriteIndex : 0, cancellationToken);
        if (!isIdle || highestIndex <= placement.Current.AppliedIndex)
        {
            return;
        }

        // Another node has applied a write that this leader lacks, so their logs may have diverged. If this leader's
        // log ends before that write's index, append an empty entry. When the other node receives the entry, it detects
        // the conflict with its own log.
        if (highestIndex > node.LastIndex)
        {
            _ = await node.ReplicateAsync(ReadOnlyMemory<byte>.Empty, node.LeadershipTerm, context: null, cancellationToken);
        }

        _ = await CollectAndCompareAsync(highestIndex, cancellationToken);
    }

    // Asks every node to hash its state at wantedIndex (0 asks for no new hash), and compares all recent hashes.
    // Returns the highest log index for which any node has a hash.
    private async Task<long> CollectAndCompareAsync(long wantedIndex, CancellationToken cancellationToken)
    {
        await quarantine.HashIfAppliedAsync(wantedIndex).WaitAsync(cancellationToken);
        var request = new CompareStateRequest { WantedIndex = wantedIndex };
        var peers = node.Engine.Members.Where(member => member.IsRemote).ToImmutableArray();
        var responses = await Task.WhenAll(peers.Select(peer => RequestHashesAsync(peer, request, cancellationToken)));
        var hashesByIndexAndVersion = responses.SelectMany(response => response)
            .Concat(digests.RecentHashes.Select(own => (NodeId: nodeId, Index: own.Key, Hash: own.Value)))
            .ToLookup(digest => (digest.Index, digest.Hash.Version));

        // Only hashes with the same index and version can be compared.
        var comparableGroups = hashesByIndexAndVersion.Where(group => group.Count() > 1).OrderBy(group => group.Key);
        foreach (var comparable in comparableGroups)
        {
            await CompareHashesAsync(
                comparable.Key.Index, [.. comparable.Select(each => (each.NodeId, each.Hash))], peers,
                cancellationToken);
        }

        return hashesByIndexAndVersion.Select(group => group.Key.Index).DefaultIfEmpty().Max();
    }

    private static async Task<(ulong NodeId, long Index, StateHash Hash)[]> RequestHashesAsync(
        PeerMember peer, CompareStateRequest request, CancellationToken cancellationToken)
    {
        try
        {
            var response = await peer.Channel!.CompareStateAsync(request, cancellationToken);
            return
            [
                .. response.Digests.Concat(response.VersionedDigests)
                    .Select(digest => (peer.Identity.NodeId, digest.Index, DigestFields.ToStateHash(digest))),
            ];
        }
        catch (Exception e) when (e is RpcException or ObjectDisposedException)
        {
            // These exceptions are also thrown when this node is stopping.
            cancellationToken.ThrowIfCancellationRequested();
            return []; // The peer is down or cut off; the next comparison asks it again.
        }
    }

    private async Task CompareHashesAsync(
        long index, ImmutableArray<(ulong NodeId, StateHash Hash)> hashes, ImmutableArray<PeerMember> peers, CancellationToken cancellationToken)
    {
        var groups = hashes.GroupBy(each => each.Hash).OrderByDescending(group => group.Count()).ToList();
        if (groups.Count == 1)
        {
            RecordMatch(index, hashes.Length);
            return;
        }

        // If no hash is shared by a majority, it is impossible to tell which nodes are wrong.
        var memberCount = peers.Length + 1;
        if (groups[0].Count() * 2 <= memberCount)
        {
            if (Interlocked.Exchange(ref lastNoMajorityIndex, index) != index)
            {
                IntegrityLog.Undecided(logger, index, string.Join(", ", hashes.Select(each => $"node {each.NodeId} {each.Hash.Hash}")));
            }

            return;
        }

        var expected = groups[0].Key;
        foreach (var (differingNodeId, hash) in hashes.Where(each => each.Hash != expected))
        {
            IntegrityLog.Differs(logger, differingNodeId, index, hash.Hash, expected.Hash);
            ReplicationMetrics.StateMismatches.Add(1, new KeyValuePair<string, object?>("node", differingNodeId));
            await NotifyDifferingNodeAsync(differingNodeId, index, expected, peers, cancellationToken);
        }
    }

    private async Task NotifyDifferingNodeAsync(
        ulong differingNodeId, long index, StateHash expected, ImmutableArray<PeerMember> peers, CancellationToken cancellationToken)
    {
        if (differingNodeId == nodeId)
        {
            await quarantine.QuarantineOnMismatchAsync(index, expected);
            return;
        }

        // This request carries the majority's hash. The peer quarantines itself if its own hash differs.
        var verdictRequest = DigestFields.CreateVerdictRequest(index, expected);
        foreach (var peer in peers.Where(peer => peer.Identity.NodeId == differingNodeId))
        {
            _ = await RequestHashesAsync(peer, verdictRequest, cancellationToken);
        }
    }

    // The same index can match again with a higher node count, because a node that was lagging takes part in a later
    // comparison.
    private void RecordMatch(long index, int nodeCount)
    {
        if ((index, nodeCount).CompareTo(lastCompared) > 0)
        {
            lastCompared = (index, nodeCount);
            ReplicationMetrics.StateMatches.Add(1);
            IntegrityLog.Equal(logger, index, nodeCount);
        }
    }
}
