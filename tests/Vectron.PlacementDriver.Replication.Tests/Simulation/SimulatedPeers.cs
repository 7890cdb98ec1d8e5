using Microsoft.Extensions.Logging.Abstractions;
using Vectron.PlacementDriver.Replication.Diagnostics;
using Vectron.PlacementDriver.Replication.Members;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Tests.Simulation;

/// <summary>A node's connections to its peers, and its list of voting members.</summary>
internal sealed class SimulatedPeers
{
    private readonly SimulatedVotingMember[] votingMembers;
    private long sequence;

    public SimulatedPeers(SimulatedNetwork network, SimulatedProcess process, IReadOnlyList<ulong> members, Func<long> getLocalTerm)
    {
        Network = network;
        foreach (var nodeId in members.Where(nodeId => nodeId != process.NodeId))
        {
            var client = new SimulatedPeerClient(network, process, nodeId);
            Clients.Add(nodeId, client);
            var identity = new PeerIdentity(nodeId, Guid.Empty, PeerAddress.Parse($"node-{nodeId}:1"));
            Senders.Add(nodeId, new AppendSender(identity, client, new TracedEntries(), () => ++sequence));
        }

        votingMembers = [.. members.Select(nodeId => new SimulatedVotingMember(nodeId, Clients.GetValueOrDefault(nodeId), getLocalTerm))];
    }

    public SimulatedNetwork Network { get; }

    public SortedDictionary<ulong, SimulatedPeerClient> Clients { get; } = [];

    public SortedDictionary<ulong, AppendSender> Senders { get; } = [];

    public IReadOnlyCollection<IVotingMember> VotingMembers => votingMembers;

    /// <summary>Sets up the replication pipeline to the peers, as <see cref="PeerMember"/> does.</summary>
    public void Connect(IRaftEngine engine, ReplicationPipeline pipeline, TimeProvider time)
    {
        foreach (var member in votingMembers.Where(member => member.IsRemote))
        {
            var sender = Senders[member.NodeId];
            member.Replicator = new FollowerReplicator(sender, engine, time, NullLogger.Instance);
            sender.RequestCompleted += pipeline.AdvanceCommitIndex;
            sender.RequestCompleted += member.Replicator.Wake;
        }
    }
}
