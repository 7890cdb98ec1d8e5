using System.Collections.Immutable;
using Grpc.Core;
using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Proposals;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Transport;
using Vectron.PlacementDriver.StateMachine.Serialization;

namespace Vectron.PlacementDriver.Replication.Integrity;

/// <summary>
/// Handles the leader's side of the state comparison. It collects the nodes' hashes and notifies any node whose hash
/// differs from the majority's. If no hash has a majority, it only logs the difference.
/// </summary>
/// <remarks>
/// Each node's own side is in <see cref="Quarantine"/>, which both hashes the state into <see cref="StateDigests"/> and
/// acts on a mismatch. The leader calls its own directly, and the others' through requests.
/// </remarks>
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
        var hasNewWrites = Interlocked.Exchange(ref writeIndexAtLastComparison, lastWriteIndex) != lastWriteIndex;
        if (hasNewWrites)
        {
            // While writes arrive, the periodic hashes are enough.
            _ = await CollectAndCompareAsync(Quarantine.NoHashWanted, cancellationToken);
            return;
        }

        // The cluster is idle. The periodic hashes may not cover its last writes, so ask for a hash that does.
        var hashes = await CollectAndCompareAsync(lastWriteIndex, cancellationToken);

        // Read this node's index again, because a write may have arrived during the comparison.
        var highestHashedIndex = hashes.Count == 0 ? 0 : hashes.Max(hash => hash.Index);
        var isAnotherNodeAhead = highestHashedIndex > placement.Current.AppliedIndex;
        if (isAnotherNodeAhead)
        {
            await CheckForDivergedLogAsync(highestHashedIndex, cancellationToken);
        }
    }

    // Another node has applied a write that this leader lacks, so their logs may have diverged.
    private async Task CheckForDivergedLogAsync(long otherNodeIndex, CancellationToken cancellationToken)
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

    // Compares the recent hashes of all nodes that answer, and returns them. Unless wantedIndex is NoHashWanted, each
    // node that has applied that index first hashes its current state, which may be at a later index.
    private async Task<List<NodeHash>> CollectAndCompareAsync(long wantedIndex, CancellationToken cancellationToken)
    {
        await quarantine.HashIfAppliedAsync(wantedIndex).WaitAsync(cancellationToken);
        var peers = node.Engine.Members.Where(member => member.IsRemote).ToImmutableArray();
        var allHashes = await CollectHashesAsync(peers, wantedIndex, cancellationToken);

        // Only hashes with the same index and version can be compared.
        var comparableGroups = allHashes
            .GroupBy(hash => (hash.Index, hash.StateHash.Version))
            .OrderBy(group => group.Key);
        foreach (var group in comparableGroups)
        {
            var hashes = group.ToImmutableArray();
            if (hashes.Length > 1)
            {
                await JudgeByMajorityAsync(group.Key.Index, hashes, peers, cancellationToken);
            }
        }

        return allHashes;
    }

    private async Task<List<NodeHash>> CollectHashesAsync(
        ImmutableArray<PeerMember> peers, long wantedIndex, CancellationToken cancellationToken)
    {
        var request = new CompareStateRequest { WantedIndex = wantedIndex };
        var responses = await Task.WhenAll(peers.Select(peer => RequestHashesAsync(peer, request, cancellationToken)));
        var peerHashes = responses.SelectMany(response => response);
        var ownHashes = digests.RecentHashes.Select(own => new NodeHash(nodeId, Index: own.Key, StateHash: own.Value));
        return peerHashes.Concat(ownHashes).ToList();
    }

    private static async Task<NodeHash[]> RequestHashesAsync(
        PeerMember peer, CompareStateRequest request, CancellationToken cancellationToken)
    {
        try
        {
            var response = await peer.Channel!.CompareStateAsync(request, cancellationToken);
            return response.VersionedDigests
                .Select(digest => new NodeHash(
                    peer.Identity.NodeId, digest.Index, new StateHash((int)digest.Version, digest.Hash)))
                .ToArray();
        }
        catch (Exception e) when (e is RpcException or ObjectDisposedException)
        {
            // These exceptions are also thrown when this node is stopping.
            cancellationToken.ThrowIfCancellationRequested();
            return []; // The peer is down or cut off; the next comparison asks it again.
        }
    }

    private async Task JudgeByMajorityAsync(
        long index,
        ImmutableArray<NodeHash> hashes,
        ImmutableArray<PeerMember> peers,
        CancellationToken cancellationToken)
    {
        var groups = hashes.GroupBy(hash => hash.StateHash).ToList();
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
        foreach (var differing in hashes.Where(hash => hash.StateHash != expected))
        {
            IntegrityLog.Differs(logger, differing.NodeId, index, differing.StateHash.Hash, expected.Hash);
            node.Engine.Members.FirstOrDefault(member => member.Identity.NodeId == differing.NodeId)
                ?.CountDifferingState();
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
            var descriptions = hashes.Select(hash => $"node {hash.NodeId} {hash.StateHash.Hash}");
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

        foreach (var peer in peers.Where(peer => peer.Identity.NodeId == differingNodeId))
        {
            await SendVerdictAsync(peer, index, expected, cancellationToken);
        }
    }

    // A verdict is a request for hashes that also carries the majority's hash. The peer quarantines itself if its own
    // hash differs.
    private static async Task SendVerdictAsync(
        PeerMember peer, long index, StateHash expected, CancellationToken cancellationToken)
    {
        var verdict = new StateDigest { Index = index, Hash = expected.Hash, Version = (uint)expected.Version };
        _ = await RequestHashesAsync(peer, new CompareStateRequest { VersionedVerdict = verdict }, cancellationToken);
    }

    /// <summary>The hash of one node's state after the log entry at an index.</summary>
    private readonly record struct NodeHash(ulong NodeId, long Index, StateHash StateHash);
}
