using System.Diagnostics.Metrics;
using System.Globalization;
using Vectron.PlacementDriver.Replication.Proposals;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Storage;
using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Diagnostics;

/// <summary>
/// The node's gauges for the proposal queue, peers, snapshot and disk. They are read when metrics are collected.
/// So are the counters by member, because the series of a plain counter would outlast its member.
/// </summary>
internal sealed class ReplicationGauges : IDisposable
{
    private readonly Meter meter = new(ReplicationMetrics.MeterName);
    private readonly RaftNode node;
    private readonly string directory;

    public ReplicationGauges(RaftNode node, ProposalQueue queue, string directory)
    {
        this.node = node;
        this.directory = directory;
        meter.CreateObservableGauge(
            "vectron.pd.proposal.queue.length", () => queue.Count, "{proposal}", "Writes waiting in the queue.");
        meter.CreateObservableGauge(
            "vectron.pd.proposal.queue.capacity", () => queue.Capacity, "{proposal}", "Maximum number of writes that the queue can hold.");
        meter.CreateObservableGauge(
            "vectron.pd.peer.reachable", MeasureReachability, description: "1 if the peer answered the last call, else 0, by peer; on the leader only.");
        meter.CreateObservableGauge(
            "vectron.pd.peer.lag", MeasureLag, "{entry}", "Number of log entries that the peer lacks, by peer; on the leader only.");
        meter.CreateObservableCounter(
            "vectron.pd.peer.failures", MeasureFailures, "{call}", "Calls to a peer that failed, by peer.");
        meter.CreateObservableCounter(
            "vectron.pd.states.differing",
            MeasureDifferingStates,
            "{comparison}",
            "Times that the leader found a node's state to differ from the majority's, by node.");
        meter.CreateObservableGauge(
            "vectron.pd.snapshot.index", () => node.SnapshotIndex, "{entry}", "The last entry that the newest snapshot contains.");
        meter.CreateObservableGauge(
            "vectron.pd.snapshot.size", GetSnapshotBytes, "By", "Size of the newest snapshot's file.");
        meter.CreateObservableGauge(
            "vectron.pd.disk.free", GetFreeDiskBytes, "By", "Free space on the file system that holds the data directory.");
        meter.CreateObservableGauge(
            "vectron.pd.disk.size", GetTotalDiskBytes, "By", "Size of the file system that holds the data directory.");
    }

    /// <inheritdoc/>
    public void Dispose() => meter.Dispose();

    // Only a leader calls its peers regularly.
    private IEnumerable<PeerMember> Peers => node.IsLeader ? node.Engine.Members.Where(member => member.IsRemote) : [];

    private IEnumerable<Measurement<int>> MeasureReachability()
    {
        foreach (var peer in Peers)
        {
            var reachability = peer.IsResponding ? 1 : 0;
            yield return new Measurement<int>(reachability, CreatePeerTag(peer));
        }
    }

    private IEnumerable<Measurement<long>> MeasureLag()
    {
        var lastIndex = node.LastIndex;
        foreach (var peer in Peers)
        {
            var missingEntryCount = Math.Max(0, lastIndex - peer.MatchIndex);
            yield return new Measurement<long>(missingEntryCount, CreatePeerTag(peer));
        }
    }

    private IEnumerable<Measurement<long>> MeasureFailures() => node.Engine.Members
        .Where(member => member.IsRemote)
        .Select(peer => new Measurement<long>(peer.FailedCallCount, CreatePeerTag(peer)));

    private IEnumerable<Measurement<long>> MeasureDifferingStates()
    {
        // The metric exists before the first difference, so that dashboards show 0.
        yield return new Measurement<long>(0);
        foreach (var member in node.Engine.Members.Where(member => member.DifferingStateCount > 0))
        {
            var nodeTag = ReplicationMetrics.Tag("node", member.Identity.NodeId);
            yield return new Measurement<long>(member.DifferingStateCount, nodeTag);
        }
    }

    private long GetSnapshotBytes() => node.Snapshots.Current?.SizeBytes ?? 0;

    private long GetFreeDiskBytes() => new Volume(directory).FreeBytes;

    private long GetTotalDiskBytes() => new Volume(directory).TotalBytes;

    private static KeyValuePair<string, object?> CreatePeerTag(PeerMember peer) =>
        ReplicationMetrics.Tag("peer", peer.Identity.NodeId.ToString(CultureInfo.InvariantCulture));
}
