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
/// differs from the majority's. If no hash has a majority, it only logs the difference.
/// </summary>
internal sealed class StateComparison(
    RaftNode node, ReplicatedPlacement placement, StateDigests digests, Quarantine quarantine, ulong nodeId, TimeSpan interval,
    TimeProvider time, ILogger logger)
{
    private long writeIndexAtLastComparison;

    // Successive comparisons see the same hashes. These fields hold what was last reported, so it is not repeated.
    private (long Index, int NodeCount) lastMatch;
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
        // The state's index advances only with writes, not with the log's other entries.
        var lastWriteIndex = placement.Current.AppliedIndex;
        var previousIndex = Interlocked.Exchange(ref writeIndexAtLastComparison, lastWriteIndex);
        var hasNewWrites = lastWriteIndex != previousIndex;
        if (hasNewWrites)
        {
            // While writes arrive, the periodic hashes are enough.
            _ = await CollectAndCompareAsync(Quarantine.NoHashWanted, cancellationToken);
            return;
        }

        // The cluster is idle, and its periodic hashes may not cover the last writes. Ask for a hash that does.
        var highestHashedIndex = await CollectAndCompareAsync(lastWriteIndex, cancellationToken);
        var isAnotherNodeAhead = highestHashedIndex > placement.Current.AppliedIndex;
        if (isAnotherNodeAhead)
        {
            await CompareWithNodeAheadAsync(highestHashedIndex, cancellationToken);
        }
    }

    // Another node has applied a write that this leader lacks, so their logs may have diverged.
    private async Task CompareWithNodeAheadAsync(long otherNodeIndex, CancellationToken cancellationToken)
    {
        var isBeyondOwnLog = otherNodeIndex > node.LastIndex;
        if (isBeyondOwnLog)
        {
            // Append an empty entry. When the other node receives the entry, it detects the conflict with its own log.
            _ = await node.ReplicateAsync(
                ReadOnlyMemory<byte>.Empty, node.LeadershipTerm, context: null, cancellationToken);
        }

        // That node's hash can be checked only against hashes for the same index, so ask all nodes for those.
        _ = await CollectAndCompareAsync(otherNodeIndex, cancellationToken);
    }

    // Asks every node to hash its state at wantedIndex, and compares all recent hashes. Returns the highest log index
    // for which any node has a hash, or 0 if there are no hashes.
    private async Task<long> CollectAndCompareAsync(long wantedIndex, CancellationToken cancellationToken)
    {
        // Quarantine handles each node's side of the comparison, including the leader's own hashing.
        await quarantine.HashIfAppliedAsync(wantedIndex).WaitAsync(cancellationToken);
        var request = new CompareStateRequest { WantedIndex = wantedIndex };
        var peers = node.Engine.Members.Where(member => member.IsRemote).ToImmutableArray();
        var responses = await Task.WhenAll(peers.Select(peer => RequestHashesAsync(peer, request, cancellationToken)));
        var peerHashes = responses.SelectMany(response => response);
        var ownHashes = digests.RecentHashes.Select(own => new NodeHash(nodeId, Index: own.Key, State: own.Value));
        var allHashes = peerHashes.Concat(ownHashes).ToList();

        // Only hashes with the same index and version can be compared.
        var comparableGroups = allHashes.GroupBy(hash => (hash.Index, hash.State.Version)).OrderBy(group => group.Key);
        foreach (var group in comparableGroups)
        {
            var hashes = group.ToImmutableArray();
            if (hashes.Length > 1)
            {
                await CompareHashesAsync(group.Key.Index, hashes, peers, cancellationToken);
            }
        }

        return allHashes.Count == 0 ? 0 : allHashes.Max(hash => hash.Index);
    }

    private static async Task<NodeHash[]> RequestHashesAsync(
        PeerMember peer, CompareStateRequest request, CancellationToken cancellationToken)
    {
        try
        {
            var response = await peer.Channel!.CompareStateAsync(request, cancellationToken);

            // Hashes of later versions have their own field, which hides them from nodes at feature level 1.
            return response.Digests
                .Concat(response.VersionedDigests)
                .Select(digest => new NodeHash(peer.Identity.NodeId, digest.Index, DigestFields.ToStateHash(digest)))
                .ToArray();
        }
        catch (Exception e) when (e is RpcException or ObjectDisposedException)
        {
            // These exceptions are also thrown when this node is stopping.
            cancellationToken.ThrowIfCancellationRequested();
            return []; // The peer is down or cut off; the next comparison asks it again.
        }
    }

    private async Task CompareHashesAsync(
        long index,
        ImmutableArray<NodeHash> hashes,
        ImmutableArray<PeerMember> peers,
        CancellationToken cancellationToken)
    {
        var groups = hashes.GroupBy(hash => hash.State).ToList();
        if (groups.Count == 1)
        {
            ReportMatchIfNew(index, hashes.Length);
            return;
        }

        var memberCount = peers.Length + 1;
        var majority = (memberCount / 2) + 1;
        var largestGroup = groups.MaxBy(group => group.Count())!;
        if (largestGroup.Count() < majority)
        {
            // It is impossible to tell which nodes are wrong.
            ReportNoMajorityIfNew(index, hashes);
            return;
        }

        var expected = largestGroup.Key;
        foreach (var differing in hashes.Where(hash => hash.State != expected))
        {
            IntegrityLog.Differs(logger, differing.NodeId, index, differing.State.Hash, expected.Hash);
            ReplicationMetrics.StateMismatches.Add(1, ReplicationMetrics.Tag("node", differing.NodeId));
            await NotifyDifferingNodeAsync(differing.NodeId, index, expected, peers, cancellationToken);
        }
    }

    private void ReportMatchIfNew(long index, int nodeCount)
    {
        var isLaterIndex = index > lastMatch.Index;

        // A node that was lagging can join a later comparison of the same index.
        var hasMoreNodes = index == lastMatch.Index && nodeCount > lastMatch.NodeCount;
        if (isLaterIndex || hasMoreNodes)
        {
            lastMatch = (index, nodeCount);
            ReplicationMetrics.StateMatches.Add(1);
            IntegrityLog.Equal(logger, index, nodeCount);
        }
    }

    private void ReportNoMajorityIfNew(long index, ImmutableArray<NodeHash> hashes)
    {
        var lastReportedIndex = Interlocked.Exchange(ref lastNoMajorityIndex, index);
        if (lastReportedIndex != index)
        {
            var descriptions = hashes.Select(hash => $"node {hash.NodeId} {hash.State.Hash}");
            IntegrityLog.Undecided(logger, index, string.Join(", ", descriptions));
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

        // The verdict is a request for hashes that also carries the majority's hash. The peer quarantines itself if
        // its own hash differs.
        var verdictRequest = DigestFields.CreateVerdictRequest(index, expected);
        foreach (var peer in peers.Where(peer => peer.Identity.NodeId == differingNodeId))
        {
            _ = await RequestHashesAsync(peer, verdictRequest, cancellationToken);
        }
    }

    /// <summary>The hash of one node's state after the log entry at an index.</summary>
    private readonly record struct NodeHash(ulong NodeId, long Index, StateHash State);
}
