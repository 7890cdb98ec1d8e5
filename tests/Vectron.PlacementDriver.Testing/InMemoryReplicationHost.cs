using System.Buffers;
using System.Collections.Immutable;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Replication.Heartbeats;
using Vectron.PlacementDriver.Server.Defences.Memory;
using Vectron.PlacementDriver.StateMachine;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Idempotency;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;

namespace Vectron.PlacementDriver.Testing;

/// <summary>
/// An in-memory, single-node cluster. It uses the real state machine and log entry serialization, but no Raft. It
/// starts as the leader. Tests can change its role, and make it fail or block.
/// </summary>
public sealed class InMemoryReplicationHost : IReplicationHost
{
    private readonly PlacementStateMachine stateMachine = new();
    private readonly ClusterClock clock;
    private readonly Lock sync = new();
    private RaftNodeStatus status;
    private ReplicationException? failure;
    private readonly List<Action<PlacementSnapshot, StateChanges?>> observers = [];
    private volatile PlacementSnapshot current;
    private TaskCompletionSource? resumeSignal;
    private int pendingReadCount;
    private int completedReads;

    /// <summary>Creates an empty cluster.</summary>
    /// <param name="time">The clock.</param>
    /// <param name="nodeId">The node's id.</param>
    /// <param name="featureLevel">
    /// The feature level. The default is the newest, which a real cluster reaches soon after its first start.
    /// </param>
    public InMemoryReplicationHost(TimeProvider time, ulong nodeId = 1, int featureLevel = FeatureLevels.Newest)
    {
        stateMachine.Restore(PlacementSnapshot.Empty with { FeatureLevel = featureLevel });
        current = stateMachine.Current;
        clock = new ClusterClock(time, () => current.ClockUnixMs);
        status = new RaftNodeStatus(nodeId, RaftRole.Leader, 1, nodeId, 0, 0, 0, "");
    }

    /// <summary>Raised after each applied command, with the states before and after it.</summary>
    public event Action<PlacementSnapshot, PlacementSnapshot>? Applied;

    public RaftNodeStatus Status
    {
        get
        {
            lock (sync)
            {
                return status;
            }
        }
    }

    public RaftRole Role => Status.Role;

    public PlacementSnapshot Current => current;

    public long NowUnixMs => clock.NowUnixMs;

    public HeartbeatBuffer BufferedHeartbeats { get; private set; } = new();

    /// <summary>The highest feature level that the node claims to support.</summary>
    public int MaxFeatureLevel { get; set; } = FeatureLevels.Newest;

    /// <summary>The heap limit that the node reports; 0 for none.</summary>
    public long HeapLimitBytes { get; set; }

    /// <summary>The heap that a node needs for the current state, by its own estimate.</summary>
    public long EstimatedBytes => MemoryEstimate.Of(current);

    /// <summary>A survey of the members returns its report only when this task has completed.</summary>
    public Task SurveyDelay { get; set; } = Task.CompletedTask;

    /// <summary>The idempotency key of the last proposal.</summary>
    public IdempotencyKey? LastIdempotencyKey { get; private set; }

    /// <summary>
    /// The number of pending reads. There is no such count for proposals, because it would also include the commands
    /// that the node proposes by itself.
    /// </summary>
    public int PendingReadCount => Volatile.Read(ref pendingReadCount);

    /// <summary>The number of reads that have succeeded.</summary>
    public int CompletedReads => Volatile.Read(ref completedReads);

    /// <summary>Changes the Raft status that the node reports, such as its role or term.</summary>
    public void UpdateStatus(Func<RaftNodeStatus, RaftNodeStatus> change)
    {
        lock (sync)
        {
            var term = status.Term;
            status = change(status);

            // The leader of a new term has not received any heartbeats yet.
            BufferedHeartbeats = status.Term == term ? BufferedHeartbeats : new HeartbeatBuffer();
        }
    }

    /// <summary>Makes proposals and reads fail with the given exception. Null makes them succeed again.</summary>
    public void FailWith(ReplicationException? exception) => failure = exception;

    /// <summary>Makes proposals and reads wait until <see cref="Resume"/>.</summary>
    public void Pause() => resumeSignal = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Unblocks proposals and reads.</summary>
    public void Resume()
    {
        var signal = resumeSignal;
        resumeSignal = null;
        signal?.TrySetResult();
    }

    public async Task<CommittedCommand> ProposeAsync(
        Command command, IdempotencyKey? key, string? by, DateTime deadline, CancellationToken cancellationToken)
    {
        LastIdempotencyKey = key;
        await ApplyFaultsAsync(cancellationToken).ConfigureAwait(false);
        return Apply(command, key, by);
    }

    public async ValueTask<PlacementSnapshot> ReadAsync(DateTime deadline, CancellationToken cancellationToken)
    {
        Interlocked.Increment(ref pendingReadCount);
        try
        {
            await ApplyFaultsAsync(cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            Interlocked.Decrement(ref pendingReadCount);
        }

        var state = current;
        Interlocked.Increment(ref completedReads);
        return state;
    }

    public async Task<ImmutableArray<MemberReport>> DescribeMembersAsync(CancellationToken cancellationToken)
    {
        var report = new MemberReport(Status.NodeId, "node-1.test:7001", new string('a', 32))
        {
            Status = Status,
            Version = "4.0.0",
            MaxFeatureLevel = MaxFeatureLevel,
            HeapLimitBytes = HeapLimitBytes,
        };
        await SurveyDelay.WaitAsync(cancellationToken);
        return [report];
    }

    /// <summary>Gives each member's answer to <see cref="AskCallersAsync"/>.</summary>
    public List<Func<ListCallersRequest, ListCallersResponse>> CallerSources { get; } = [];

    public Task<ListCallersResponse[]> AskCallersAsync(ListCallersRequest query, CancellationToken cancellationToken) =>
        Task.FromResult(CallerSources.Select(source => source(query)).ToArray());

    /// <inheritdoc/>
    public Task<MemberChangeResult> ChangeMembersAsync(ChangeMembersRequest request, CancellationToken cancellationToken) =>
        throw new NotSupportedException("an in-memory cluster always has one member");

    public void Observe(Action<PlacementSnapshot, StateChanges?> observer)
    {
        lock (sync)
        {
            observer(current, null);
            observers.Add(observer);
        }
    }

    /// <summary>Applies a command immediately, regardless of the node's role.</summary>
    public CommandOutcome Apply(Command command) => Apply(command, key: null, by: null).Outcome;

    /// <summary>
    /// Replaces the state, as happens when a backup is restored or the leader's snapshot is installed.
    /// </summary>
    public void Restore(PlacementSnapshot snapshot)
    {
        lock (sync)
        {
            stateMachine.Restore(snapshot);
            observers.ForEach(observer => observer(snapshot, null));
            current = snapshot;
        }
    }

    private CommittedCommand Apply(Command command, IdempotencyKey? key, string? by)
    {
        lock (sync)
        {
            if (BufferedHeartbeats.Evaluate(current, command, key, clock.NowUnixMs) is { } worker)
            {
                BufferedHeartbeats.Record((RecordHeartbeat)command, worker);
                return new CommittedCommand(SteadyHeartbeat.GetOutcome(worker), current);
            }

            var proposal = new Proposal(Guid.Empty, command, key) { By = Proposal.MayNameCaller(current) ? by : null };
            var proposals = BufferedHeartbeats.PrepareForLog(current, [proposal], clock.NowUnixMs);
            return proposals.Select(ApplyEntry).ToArray()[^1];
        }
    }

    private CommittedCommand ApplyEntry(Proposal proposal)
    {
        lock (sync)
        {
            var batch = new CommandBatch(clock.NowUnixMs, [proposal with { Id = Guid.NewGuid() }]);
            var index = status.LastIndex + 1;
            var before = stateMachine.Current;
            var outcome = stateMachine.Apply(RoundTrip(batch, stateMachine.Current.FeatureLevel), index)[0];
            observers.ForEach(observer => observer(stateMachine.Current, stateMachine.LastChanges));
            current = stateMachine.Current;
            Applied?.Invoke(before, stateMachine.Current);
            status = status with { LastIndex = index, CommitIndex = index, AppliedIndex = index };
            return new CommittedCommand(outcome, current);
        }
    }

    private async Task ApplyFaultsAsync(CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (resumeSignal is { } signal)
        {
            await signal.Task.WaitAsync(cancellationToken).ConfigureAwait(false);
        }

        if (failure is { } exception)
        {
            throw new ReplicationException(exception.Kind, exception.Message, exception);
        }
    }

    private static CommandBatch RoundTrip(CommandBatch batch, int featureLevel)
    {
        var bytes = new ArrayBufferWriter<byte>();
        CommandBatchCodec.Write(batch, featureLevel, bytes);
        return CommandBatchCodec.Read(new ReadOnlySequence<byte>(bytes.WrittenMemory));
    }
}
