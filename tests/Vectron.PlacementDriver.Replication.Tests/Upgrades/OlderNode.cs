using System.Buffers;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Logging.Abstractions;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Proposals;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Reads;
using Vectron.PlacementDriver.Replication.Tests.Nodes;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.Replication.Tests.Upgrades;

/// <summary>Stands in for a release whose level is not served. It takes part in Raft, and raises nothing.</summary>
internal sealed class OlderNode(ReplicationOptions options) : IAsyncDisposable
{
    public const int Level = FeatureLevels.OldestServed - 1;

    private WebApplication? listener;

    public ReplicatedPlacement Placement { get; } = new(maxFeatureLevel: Level);

    public FaultInterceptor Faults { get; } = new();

    public RaftNode Raft { get; private set; } = null!;

    public async Task StartAsync()
    {
        Raft = RaftNode.Open(
            options with { MaxFeatureLevel = Level }, Placement, NullLoggerFactory.Instance, TimeProvider.System);
        var readIndexes = new ReadIndexHandler(Raft);
        Raft.PeerHandlers.Describe = () => new DescribeResponse { MaxFeatureLevel = Level, LastIndex = Raft.LastIndex };
        Raft.PeerHandlers.ReadIndex = async (follower, context) => new ReadIndexResponse
        {
            CommitIndex = await readIndexes.GetForFollowerAsync(follower, context.CancellationToken),
        };
        listener = await HostNode.ListenAsync(options, Raft.PeerServer, Faults);
        await Raft.StartAsync(CancellationToken.None);
    }

    public async Task CommitAsync(Command command)
    {
        var entry = new ArrayBufferWriter<byte>();
        var batch = new CommandBatch(UnixMs: 1, [new Proposal(Guid.NewGuid(), command)]);
        CommandBatchCodec.Write(batch, Placement.FeatureLevel, entry);
        var outcome = await Raft.ReplicateAsync(entry.WrittenMemory, Raft.LeadershipTerm, null, CancellationToken.None);
        outcome.Should().Be(ReplicationOutcome.IndexApplied);
    }

    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref listener, null) is { } runningListener)
        {
            await runningListener.DisposeAsync();
            await Raft.DisposeAsync();
        }
    }
}
