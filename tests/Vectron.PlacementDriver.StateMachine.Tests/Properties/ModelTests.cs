using CsCheck;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Freezing;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using Vectron.PlacementDriver.Testing.Generators;

namespace Vectron.PlacementDriver.StateMachine.Tests.Properties;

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
            var before = machine.Current;
            var command = step(before);
            var batch = new CommandBatch(1_000 * index, [new Proposal(Guid.Empty, command)]);
            index++;

            var outcome = machine.Apply(batch, index).Single();

            var after = machine.Current;
            if (model.Apply(command, before) is { } expected)
            {
                outcome.Reason.Should().Be(
                    expected.Reason, "the model predicts this for {0} (actual message: {1})", command, outcome.Message);
                outcome.Id.Should().Be(expected.Id);
            }

            // The id counters jump when a freeze ends. The model does not predict how far.
            if (command is LeaveFreeze && outcome.IsAccepted)
            {
                after.NextWorkerId.Should().BeGreaterThan(model.NextWorkerId);
                after.NextShardId.Should().BeGreaterThan(model.NextShardId);
                model.NextWorkerId = after.NextWorkerId;
                model.NextShardId = after.NextShardId;
            }

            after.Collections.Keys.Should().Equal(model.CollectionNames);
            after.NextShardId.Should().Be(model.NextShardId);
            after.NextWorkerId.Should().Be(model.NextWorkerId);
        }
    });

    private sealed record Prediction(RejectionReason? Reason, ulong Id);

    /// <summary>Keeps the settings, collection names and id counters. It reads all else from the real state.</summary>
    private sealed class Model
    {
        private ClusterSettings settings = ClusterSettings.Default;

        public SortedSet<string> CollectionNames { get; } = new(StringComparer.Ordinal);

        public ulong NextWorkerId { get; set; } = 1;

        public ulong NextShardId { get; set; } = 1;

        /// <summary>Updates the model and predicts the outcome. Returns null if it does not cover a command.</summary>
        public Prediction? Apply(Command command, PlacementSnapshot before) => command switch
        {
            RegisterWorker register => Register(register, before),
            RecordHeartbeat heartbeat => Heartbeat(heartbeat.WorkerId, before),
            UndrainWorker undrain => Undrain(undrain.WorkerId, before),
            CreateCollection create => Create(create, before),
            DeleteCollection delete => Delete(delete, before),
            UpdateSettings update => Update(update, before),
            _ => null,
        };

        private static Prediction Accepted(ulong id = 0) => new(Reason: null, id);

        private static Prediction Rejected(RejectionReason reason) => new(reason, Id: 0);

        private static Prediction Heartbeat(ulong workerId, PlacementSnapshot state)
        {
            var isKnown = state.Workers.TryGetValue(workerId, out var worker)
                ? !worker.IsRetired
                : state.AbsentWorkers.TryGetValue(workerId, out var absent) && !absent.Removed;
            return isKnown ? Accepted(workerId) : Rejected(RejectionReason.NotFound);
        }

        private static Prediction Undrain(ulong workerId, PlacementSnapshot state) =>
            state.Workers.ContainsKey(workerId) ? Accepted(workerId) : Rejected(RejectionReason.NotFound);

        // StateInvariantTests checks that each address has only one owner.
        private static Worker? FindOwner(string raftAddress, PlacementSnapshot state) =>
            state.WorkerIdsByRaftAddress.TryGetValue(raftAddress, out var id)
                ? state.Workers.GetValueOrDefault(id) ?? state.AbsentWorkers[id].Worker
                : null;

        // A registration belongs to the owner of its address, unless their disks differ. It may then belong to a
        // retired worker whose disk has come back.
        private static Worker? FindReturningWorker(RegisterWorker register, PlacementSnapshot state)
        {
            var owner = FindOwner(register.RaftAddress, state);
            var diskId = register.DataIncarnation;
            if (diskId.Length == 0)
            {
                return owner;
            }

            if (owner is not null && (owner.DataIncarnation.Length == 0 || owner.DataIncarnation == diskId))
            {
                return owner;
            }

            return state.Workers.Values
                .Concat(state.AbsentWorkers.Values.Select(absent => absent.Worker))
                .Where(worker => worker.IsRetired && worker.RaftAddress == register.RaftAddress)
                .FirstOrDefault(worker => worker.DataIncarnation == diskId);
        }

        private static bool TakesReplicas(Worker worker) => worker is
        {
            IsServing: true, IsSearchOnly: false, StrangeShardId: 0, IsDraining: false, IsInMaintenance: false,
        };

        private Prediction Register(RegisterWorker register, PlacementSnapshot state)
        {
            if (FindReturningWorker(register, state) is { } worker)
            {
                var wouldLoseReplicas = register.Capabilities.Contains("search_only") && !worker.Shards.IsEmpty;
                return wouldLoseReplicas ? Rejected(RejectionReason.FailedPrecondition) : Accepted(worker.Id);
            }

            if (state.Freeze is not null)
            {
                return Rejected(RejectionReason.FailedPrecondition);
            }

            if (state.Workers.Count >= settings.MaxWorkers)
            {
                return Rejected(RejectionReason.LimitReached);
            }

            return Accepted(NextWorkerId++);
        }

        private Prediction Create(CreateCollection create, PlacementSnapshot state)
        {
            if (create.Name.Length == 0 || create.Dimension < 1)
            {
                return Rejected(RejectionReason.InvalidArgument);
            }

            if (CollectionNames.Contains(create.Name))
            {
                return Rejected(RejectionReason.AlreadyExists);
            }

            if (state.Freeze is not null)
            {
                return Rejected(RejectionReason.FailedPrecondition);
            }

            if (state.Shards.Count + settings.ShardsPerCollection > settings.MaxShards)
            {
                return Rejected(RejectionReason.LimitReached);
            }

            if (!state.Workers.Values.Any(TakesReplicas))
            {
                return Rejected(RejectionReason.FailedPrecondition);
            }

            CollectionNames.Add(create.Name);
            NextShardId += (ulong)settings.ShardsPerCollection;
            return Accepted();
        }

        private Prediction Delete(DeleteCollection delete, PlacementSnapshot state)
        {
            if (!CollectionNames.Contains(delete.Name))
            {
                return Rejected(RejectionReason.NotFound);
            }

            if (state.Freeze is not null)
            {
                return Rejected(RejectionReason.FailedPrecondition);
            }

            CollectionNames.Remove(delete.Name);
            return Accepted();
        }

        private Prediction Update(UpdateSettings update, PlacementSnapshot state)
        {
            var newSettings = settings;
            foreach (var value in update.Values)
            {
                newSettings = SettingCatalog.Find(value.Name)!.WithValue(newSettings, value.Value);
            }

            if (newSettings.ShardsPerCollection < 1 || newSettings.ReplicationFactor % 2 == 0)
            {
                return Rejected(RejectionReason.InvalidArgument);
            }

            if (newSettings == settings)
            {
                return Accepted();
            }

            // The outcome of a change has the new revision in its Id.
            settings = newSettings;
            return Accepted((ulong)state.Revision + 1);
        }
    }
}
