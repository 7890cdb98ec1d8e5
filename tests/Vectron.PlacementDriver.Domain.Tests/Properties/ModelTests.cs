using CsCheck;
using Vectron.PlacementDriver.Domain.Collections;
using Vectron.PlacementDriver.Domain.Freezing;
using Vectron.PlacementDriver.Domain.Settings;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Domain.Workers.Heartbeats;
using Vectron.PlacementDriver.Domain.Workers.Lifecycle;
using Vectron.PlacementDriver.Testing.Generators;

namespace Vectron.PlacementDriver.Domain.Tests.Properties;

/// <summary>Compares the state machine with a simple model that tracks only ids and names.</summary>
public sealed class ModelTests
{
    [Fact]
    public void Apply_AnyHistory_AgreesWithTheModel() => Steps.Any.Array[1, 120].Seeded().Sample(steps =>
    {
        var machine = new PlacementStateMachine();
        var model = new Model();
        var index = 0L;
        foreach (var step in steps)
        {
            var command = step(machine.Current);
            var before = machine.Current;
            var outcome = machine.Apply(
                new CommandBatch(1_000 * index, [new Proposal(Guid.Empty, command)]), ++index).Single();
            var expected = model.Expect(command, before, outcome);

            if (command is LeaveFreeze && outcome.IsAccepted)
            {
                machine.Current.NextWorkerId.Should().BeGreaterThan(model.NextWorkerId);
                machine.Current.NextShardId.Should().BeGreaterThan(model.NextShardId);
                model.CopyCounters(machine.Current);
            }

            outcome.Reason.Should().Be(expected.Reason, "the model predicts this for {0} (actual message: {1})", command, outcome.Message);
            outcome.Id.Should().Be(expected.Id);
            machine.Current.Collections.Keys.Should().Equal(model.ShardCountsByCollection.Keys);
            machine.Current.NextShardId.Should().Be(model.NextShardId);
            machine.Current.NextWorkerId.Should().Be(model.NextWorkerId);
        }
    });

    private sealed class Model
    {
        private ClusterSettings settings = ClusterSettings.Default;

        public SortedDictionary<string, int> ShardCountsByCollection { get; } = new(StringComparer.Ordinal);

        public ulong NextWorkerId { get; private set; } = 1;

        public ulong NextShardId { get; private set; } = 1;

        // The model accepts the actual outcome of any command that it does not cover.
        public (RejectionReason? Reason, ulong Id) Expect(Command command, PlacementSnapshot state, CommandOutcome actual) => command switch
        {
            RegisterWorker register => ExpectRegister(register, state),
            RecordHeartbeat heartbeat => AcceptsHeartbeats(state, heartbeat.WorkerId) ? (null, heartbeat.WorkerId) : (RejectionReason.NotFound, 0),
            CreateCollection create => (ExpectCreate(create, state), 0),
            DeleteCollection delete => (ExpectDelete(delete, state), 0),
            UpdateSettings update => ExpectUpdate(update, state),
            UndrainWorker { WorkerId: var id } => (ExpectWorkerExists(state, id), state.Workers.ContainsKey(id) ? id : 0),
            _ => (actual.Reason, actual.Id),
        };

        // The owner of an address is read from the state. StateInvariantTests checks that each address has only one
        // owner.
        private (RejectionReason?, ulong) ExpectRegister(RegisterWorker register, PlacementSnapshot state)
        {
            var existingWorker = state.WorkerIdsByRaftAddress.TryGetValue(register.RaftAddress, out var ownerId) ? GetWorker(state, ownerId) : null;
            if (existingWorker is null || (register.DataIncarnation.Length > 0 && existingWorker.DataIncarnation.Length > 0 && existingWorker.DataIncarnation != register.DataIncarnation))
            {
                existingWorker = register.DataIncarnation.Length == 0 ? null : state.Workers.Values
                    .Concat(state.AbsentWorkers.Values.Select(absent => absent.Worker))
                    .FirstOrDefault(candidate => candidate.IsRetired && candidate.RaftAddress == register.RaftAddress && candidate.DataIncarnation == register.DataIncarnation);
            }

            if (existingWorker is not null)
            {
                var wouldLoseReplicas = register.Capabilities.Contains("search_only") && !existingWorker.Shards.IsEmpty;
                return wouldLoseReplicas ? (RejectionReason.FailedPrecondition, 0) : (null, existingWorker.Id);
            }

            if (state.Freeze is not null)
            {
                return (RejectionReason.FailedPrecondition, 0);
            }

            return state.Workers.Count >= settings.MaxWorkers ? (RejectionReason.LimitReached, 0) : (null, NextWorkerId++);
        }

        // The id counters jump when a freeze ends.
        public void CopyCounters(PlacementSnapshot state) => (NextWorkerId, NextShardId) = (state.NextWorkerId, state.NextShardId);

        private RejectionReason? ExpectDelete(DeleteCollection delete, PlacementSnapshot state) =>
            !ShardCountsByCollection.ContainsKey(delete.Name) ? RejectionReason.NotFound
            : state.Freeze is not null ? RejectionReason.FailedPrecondition
            : ShardCountsByCollection.Remove(delete.Name) ? null : RejectionReason.NotFound;

        private static Worker GetWorker(PlacementSnapshot state, ulong id) =>
            state.Workers.GetValueOrDefault(id) ?? state.AbsentWorkers[id].Worker;

        private static bool AcceptsHeartbeats(PlacementSnapshot state, ulong id) => state.Workers.TryGetValue(id, out var worker)
            ? !worker.IsRetired
            : state.AbsentWorkers.TryGetValue(id, out var absent) && !absent.Removed;

        private static RejectionReason? ExpectWorkerExists(PlacementSnapshot state, ulong id) =>
            state.Workers.ContainsKey(id) ? null : RejectionReason.NotFound;

        private RejectionReason? ExpectCreate(CreateCollection create, PlacementSnapshot state)
        {
            if (create.Name.Length == 0 || create.Dimension < 1)
            {
                return RejectionReason.InvalidArgument;
            }

            if (ShardCountsByCollection.ContainsKey(create.Name))
            {
                return RejectionReason.AlreadyExists;
            }

            if (state.Freeze is not null)
            {
                return RejectionReason.FailedPrecondition;
            }

            if (state.Shards.Count + settings.ShardsPerCollection > settings.MaxShards)
            {
                return RejectionReason.LimitReached;
            }

            if (!state.Workers.Values.Any(candidate => candidate.IsServing && !candidate.IsSearchOnly && candidate.StrangeShardId == 0 && !candidate.IsDraining && !candidate.IsInMaintenance))
            {
                return RejectionReason.FailedPrecondition;
            }

            ShardCountsByCollection.Add(create.Name, settings.ShardsPerCollection);
            NextShardId += (ulong)settings.ShardsPerCollection;
            return null;
        }

        private (RejectionReason? Reason, ulong Id) ExpectUpdate(UpdateSettings update, PlacementSnapshot state)
        {
            var newSettings = update.Values.Aggregate(
                settings, (current, value) => SettingCatalog.Find(value.Name)!.WithValue(current, value.Value));
            if (newSettings.ShardsPerCollection < 1 || newSettings.ReplicationFactor % 2 == 0)
            {
                return (RejectionReason.InvalidArgument, 0);
            }

            var hasChanged = settings != newSettings;
            settings = newSettings;
            return (null, hasChanged ? (ulong)state.Revision + 1 : 0);
        }
    }
}
