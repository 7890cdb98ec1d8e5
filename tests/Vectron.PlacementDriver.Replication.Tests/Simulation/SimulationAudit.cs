using System.Security.Cryptography;
using Google.Protobuf;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Serialization;
using Vectron.PlacementDriver.Replication.Proposals;
using Vectron.PlacementDriver.Replication.Raft;

namespace Vectron.PlacementDriver.Replication.Tests.Simulation;

/// <summary>
/// Checks the clients' answers against the committed log. Every state corresponds to a log index, so an answer is
/// linearizable if its index is at least as high as the index of every answer that was returned before the request
/// started.
/// </summary>
internal sealed class SimulationAudit(EventLoop loop)
{
    private readonly SortedDictionary<long, (long Term, ByteString Data)> committed = [];
    private readonly List<(Guid Id, AppliedProposal Applied)> acknowledged = [];
    private readonly HashSet<Guid> refused = [];

    /// <summary>The highest log index that any client has seen.</summary>
    public long Floor { get; private set; }

    public int Writes => acknowledged.Count;

    public int Refusals => refused.Count;

    public int Unknowns { get; private set; }

    public int Reads { get; private set; }

    public int RefusedReads { get; private set; }

    public Guid NewId()
    {
        Span<byte> bytes = stackalloc byte[16];
        loop.Random.NextBytes(bytes);
        return new Guid(bytes);
    }

    /// <summary>Checks that all nodes apply the same entry at each index.</summary>
    public void Applied(SimulatedNode node, AppliedEntry entry)
    {
        var data = ByteString.CopyFrom(entry.Payload.FirstSpan);
        if (!committed.TryGetValue(entry.Index, out var known))
        {
            committed.Add(entry.Index, (entry.Term, data));
        }
        else
        {
            Require(known.Term == entry.Term && known.Data.Equals(data), $"node {node.Process.NodeId} applied a different entry at {entry.Index} than the other nodes");
        }
    }

    public void Acknowledged(Guid id, AppliedProposal applied, long highestSeenIndex, SimulatedNode node)
    {
        acknowledged.Add((id, applied));
        Require(applied.Index > highestSeenIndex, $"a write at {applied.Index} was acknowledged after a client had seen index {highestSeenIndex}");
        Require(node.Placement.Current.AppliedIndex >= applied.Index, $"a write at {applied.Index} was acknowledged before node {node.Process.NodeId} applied it");
        Floor = Math.Max(Floor, applied.Index);
    }

    public void Refused(Guid id) => refused.Add(id);

    public void Unknown() => Unknowns++;

    public void ReadRefused() => RefusedReads++;

    public void Read(long index, long highestSeenIndex, SimulatedNode node)
    {
        Reads++;
        Require(index >= highestSeenIndex, $"node {node.Process.NodeId} answered a read at index {index} after a client had seen index {highestSeenIndex}");
        Floor = Math.Max(Floor, index);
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
    /// Checks every answer and every node's state against the log. Call it after the cluster has recovered.
    /// </summary>
    public void Conclude(IReadOnlyCollection<SimulatedNode> nodes)
    {
        var outcomes = Replay(out var state);
        foreach (var (id, applied) in acknowledged)
        {
            Require(outcomes.TryGetValue(id, out var logged), $"the acknowledged write {id} at {applied.Index} is lost");
            Require(logged.Index == applied.Index && logged.Outcome == applied.Outcome, $"the write {id} was answered with {applied}, the log says {logged}");
        }

        foreach (var id in refused)
        {
            Require(!outcomes.ContainsKey(id), $"the write {id} was refused but is in the log");
        }

        foreach (var node in nodes)
        {
            Require(node.Raft.AppliedIndex == committed.Keys.LastOrDefault(), $"node {node.Process.NodeId} did not catch up: it applied {node.Raft.AppliedIndex} of {committed.Keys.LastOrDefault()}");
            Require(Hash(node.Placement.Current) == Hash(state), $"the state of node {node.Process.NodeId} differs from the log's");
        }
    }

    private Dictionary<Guid, AppliedProposal> Replay(out PlacementSnapshot state)
    {
        var machine = new PlacementStateMachine();
        var outcomes = new Dictionary<Guid, AppliedProposal>();
        foreach (var (index, (_, data)) in committed.Where(each => each.Value.Data.Length > 0))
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

    private static string Hash(PlacementSnapshot state)
    {
        using var bytes = new MemoryStream();
        SnapshotCodec.Write(state, bytes);
        return Convert.ToHexString(SHA256.HashData(bytes.GetBuffer().AsSpan(0, (int)bytes.Length)));
    }
}
