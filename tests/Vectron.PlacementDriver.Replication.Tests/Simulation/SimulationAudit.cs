using System.Security.Cryptography;
using Google.Protobuf;
using Vectron.PlacementDriver.Replication.Proposals;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.StateMachine;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Replication.Tests.Simulation;

/// <summary>
/// Compares the responses that clients receive with the committed log. Each response reflects the state at one log
/// index. A response is linearizable if that index is at least the highest index that any client had seen when the
/// request started.
/// </summary>
internal sealed class SimulationAudit(EventLoop loop)
{
    private readonly SortedDictionary<long, (long Term, ByteString Data)> committed = [];
    private readonly List<(Guid Id, AppliedProposal Result)> acknowledged = [];
    private readonly HashSet<Guid> refused = [];

    /// <summary>The highest log index that any client has seen.</summary>
    public long HighestSeenIndex { get; private set; }

    public int AcknowledgedWriteCount => acknowledged.Count;

    public int RefusedWriteCount => refused.Count;

    public int UnknownOutcomeCount { get; private set; }

    public int ReadCount { get; private set; }

    public int RefusedReadCount { get; private set; }

    public Guid NewId()
    {
        Span<byte> bytes = stackalloc byte[16];
        loop.Random.NextBytes(bytes);
        return new Guid(bytes);
    }

    /// <summary>Checks that all nodes apply the same entry at each index.</summary>
    public void RecordAppliedEntry(SimulatedNode node, AppliedEntry entry)
    {
        var data = ByteString.CopyFrom(entry.Payload.FirstSpan);
        if (!committed.TryGetValue(entry.Index, out var firstApplied))
        {
            committed.Add(entry.Index, (entry.Term, data));
        }
        else
        {
            Require(firstApplied.Term == entry.Term && firstApplied.Data.Equals(data), $"node {node.Process.NodeId} applied a different entry at index {entry.Index} than the other nodes");
        }
    }

    public void RecordAcknowledgedWrite(Guid id, AppliedProposal applied, long highestSeenIndexAtStart, SimulatedNode node)
    {
        acknowledged.Add((id, applied));
        Require(applied.Index > highestSeenIndexAtStart, $"a write at index {applied.Index} was acknowledged after a client had seen index {highestSeenIndexAtStart}");
        Require(node.Placement.Current.AppliedIndex >= applied.Index, $"a write at index {applied.Index} was acknowledged before node {node.Process.NodeId} applied it");
        HighestSeenIndex = Math.Max(HighestSeenIndex, applied.Index);
    }

    public void RecordRefusedWrite(Guid id) => refused.Add(id);

    public void RecordUnknownOutcome() => UnknownOutcomeCount++;

    public void RecordRefusedRead() => RefusedReadCount++;

    public void RecordRead(long index, long highestSeenIndexAtStart, SimulatedNode node)
    {
        ReadCount++;
        Require(index >= highestSeenIndexAtStart, $"node {node.Process.NodeId} answered a read at index {index} after a client had seen index {highestSeenIndexAtStart}");
        HighestSeenIndex = Math.Max(HighestSeenIndex, index);
    }

    public void Require(bool condition, string violation)
    {
        if (!condition)
        {
            loop.Fail(new InvalidOperationException(violation));
        }
    }

    /// <summary>Whether every node has applied all committed entries.</summary>
    public bool AreInSync(IReadOnlyCollection<SimulatedNode> nodes) =>
        nodes.All(node => node.Raft.AppliedIndex == committed.Keys.LastOrDefault());

    /// <summary>
    /// Checks every response and every node's state against the log. Call it after the cluster has recovered.
    /// </summary>
    public void VerifyFinalState(IReadOnlyCollection<SimulatedNode> nodes)
    {
        var outcomes = Replay(out var state);
        foreach (var (id, applied) in acknowledged)
        {
            Require(outcomes.TryGetValue(id, out var logged), $"the acknowledged write {id} at index {applied.Index} is lost");
            Require(logged.Index == applied.Index && logged.Outcome == applied.Outcome, $"the write {id} returned {applied}, but replaying the log gives {logged}");
        }

        foreach (var id in refused)
        {
            Require(!outcomes.ContainsKey(id), $"the write {id} was refused but is in the log");
        }

        foreach (var node in nodes)
        {
            Require(node.Raft.AppliedIndex == committed.Keys.LastOrDefault(), $"node {node.Process.NodeId} did not catch up: it applied {node.Raft.AppliedIndex} of {committed.Keys.LastOrDefault()}");
            Require(ComputeHash(node.Placement.Current) == ComputeHash(state), $"the state of node {node.Process.NodeId} differs from the state that replaying the log gives");
        }
    }

    private Dictionary<Guid, AppliedProposal> Replay(out PlacementSnapshot state)
    {
        var machine = new PlacementStateMachine();
        var outcomes = new Dictionary<Guid, AppliedProposal>();
        foreach (var (index, (_, data)) in committed.Where(pair => pair.Value.Data.Length > 0))
        {
            var batch = CommandBatchCodec.Read(new(data.Memory));
            var results = machine.Apply(batch, index);
            for (var i = 0; i < results.Length; i++)
            {
                Require(outcomes.TryAdd(batch.Proposals[i].Id, new AppliedProposal(results[i], index)), $"the write {batch.Proposals[i].Id} is in the log twice");
            }
        }

        state = machine.Current;
        return outcomes;
    }

    private static string ComputeHash(PlacementSnapshot state)
    {
        using var bytes = new MemoryStream();
        SnapshotCodec.Write(state, bytes);
        return Convert.ToHexString(SHA256.HashData(bytes.GetBuffer().AsSpan(0, (int)bytes.Length)));
    }
}
