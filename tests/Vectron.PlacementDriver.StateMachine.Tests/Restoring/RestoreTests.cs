using CsCheck;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Freezing;
using Vectron.PlacementDriver.StateMachine.Idempotency;
using Vectron.PlacementDriver.StateMachine.Rerankers;
using Vectron.PlacementDriver.StateMachine.Restoring;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using Vectron.PlacementDriver.Testing.Generators;

namespace Vectron.PlacementDriver.StateMachine.Tests.Restoring;

/// <summary>Tests restoring a backup into a new cluster.</summary>
public sealed class RestoreTests
{
    private const ulong CounterIncrease = 1 << 20;

    private readonly TestCluster cluster = RestoreSteps.CreateCluster();

    [Fact]
    [Trait("Category", "Long")]
    public void Restore_AnyBackup_KeepsTheContentAndRaisesEveryCounter() => Properties.History.Any.Seeded().Sample(history =>
    {
        var machine = new PlacementStateMachine();
        machine.Restore(PlacementSnapshot.Empty with { Identity = new ClusterIdentity(7, new string('7', 32)) });
        Properties.History.Run(history, machine);
        var backup = machine.Current;
        var target = RestoreSteps.CreateCluster();

        target.Restore(backup).Should().BeEquivalentTo(CommandOutcome.Accepted(7));

        var restored = target.Current;
        restored.Identity.Should().Be(RestoreSteps.NewIdentity);
        restored.NextWorkerId.Should().Be(backup.NextWorkerId + CounterIncrease);
        restored.NextShardId.Should().Be(backup.NextShardId + CounterIncrease);
        restored.NextRerankerId.Should().Be(backup.NextRerankerId + CounterIncrease);
        restored.AssignmentsEpoch.Should().Be(backup.AssignmentsEpoch + CounterIncrease + 1, "the freeze empties every assignment list, which raises the epoch once more");
        restored.Revision.Should().BeGreaterThan(backup.Revision + (long)CounterIncrease);
        restored.ClockUnixMs.Should().BeGreaterThanOrEqualTo(backup.ClockUnixMs);

        // "tape 7" is the reason that RestoreSteps gives when it begins a restore.
        restored.Freeze!.Reason.Should().Be("it was restored from a backup: tape 7");
        restored.IncomingBackup.Should().BeNull();
        restored.Shards.Values.Should().NotContain(shard => shard.SearchCopies != null, "search-only workers may have missed writes since the backup");
        restored.Shards.Values.Should().NotContain(
            shard => shard.Scrub != null && shard.Scrub.ComparedRevision != 0, "workers may have restarted since");
        var oldLimit = restored.Settings with { MaxMovesPerLeader = backup.Settings.MaxMovesPerLeader };
        var comparable = backup.FeatureLevel < Level13.DecidingFields
            ? WithoutFilledFields(restored) with { Settings = oldLimit }
            : restored;
        DescribeContent(comparable, CounterIncrease).Should().Equal(DescribeContent(backup, 0));
        SnapshotCodec.Read(new MemoryStream(SampleSnapshot.Serialize(restored))).Should().BeEquivalentTo(restored, "the restored state must survive serialization like any other");
        return true;
    }, iter: 60);

    [Fact]
    public void Restore_NodeLoadsASnapshotDuringTheRestore_GivesTheSameHash()
    {
        var parts = RestoreSteps.SplitIntoParts(SampleBackup(), partBytes: 200);
        var id = cluster.SendBackupParts(parts);
        var otherNode = new PlacementStateMachine();
        otherNode.Restore(SnapshotCodec.Read(new MemoryStream(SampleSnapshot.Serialize(cluster.Current))));
        var finish = new CommandBatch(2_000_000, [new Proposal(Guid.Empty, new FinishRestore(id, parts.Length, RestoreSteps.ComputeSha256(parts)))]);

        cluster.Machine.Apply(finish, 1_000).Single().IsAccepted.Should().BeTrue();
        otherNode.Apply(finish, 1_000).Single().IsAccepted.Should().BeTrue();

        parts.Length.Should().BeGreaterThan(3);
        SnapshotCodec.ComputeHash(otherNode.Current).Should().Be(SnapshotCodec.ComputeHash(cluster.Current));
        cluster.Machine.LastChanges.Should().BeNull("watchers need the full state after a restore");
        SampleSnapshot.Serialize(cluster.Current).Length.Should().BeLessThan(
            SampleSnapshot.Serialize(SampleBackup()).Length + 2_000, "the state no longer contains the uploaded parts");
    }

    [Fact]
    public void Begin_InAClusterThatWasEverUsed_IsRefused()
    {
        // The refusal lists the cluster's next worker and shard ids. In a new cluster, both are 1.
        var usedClusters = new (string ExpectedMessage, Command[] Commands)[]
        {
            ("next worker id is 2", [TestCluster.Registration(1), new RemoveWorker(1)]),
            ("next shard id 651839002", [new UpdateSettings([new SettingValue("shards_per_collection", 1), new SettingValue("replication_factor", 1)], ""), TestCluster.Registration(1), TestCluster.Heartbeat(1), new CreateCollection("docs", 4, Distance.Cosine)]),
        };
        foreach (var (expectedMessage, commands) in usedClusters)
        {
            var target = RestoreSteps.CreateCluster();
            foreach (var command in commands)
            {
                target.Apply(command).IsAccepted.Should().BeTrue();
            }

            var outcome = target.Apply(new BeginRestore(""));

            outcome.Reason.Should().Be(RejectionReason.FailedPrecondition);
            outcome.Message.Should().StartWith("cluster 8 is not new: ").And.Contain(expectedMessage);
            target.Current.Freeze.Should().BeNull();
        }

        new TestCluster().Apply(new BeginRestore("")).Message.Should().StartWith("the cluster is not initialized yet");
    }

    [Fact]
    public void Restore_InProgress_AssignsNoIds()
    {
        cluster.Apply(new BeginRestore(""));

        cluster.Register(1).Message.Should().EndWith("while the cluster is frozen: a backup is being restored");
        cluster.CreateCollection("docs").IsAccepted.Should().BeFalse();
        cluster.Apply(new RegisterReranker("r:1", [], new WorkerResources(0, 0, 0), new WorkerLocation("", "", "")))
            .Message.Should().Contain("cannot get an id");
        cluster.Apply(new LeaveFreeze(Force: true)).Message.Should().StartWith("a backup is being restored");
    }

    [Fact]
    public void AddPart_AcceptsARetryButRefusesAPartThatIsInvalidOrStaleOrOutOfOrder()
    {
        var firstRestoreId = cluster.Apply(new BeginRestore("")).Id;
        cluster.Apply(new AddRestorePart(firstRestoreId, 0, [1, 2])).IsAccepted.Should().BeTrue();

        cluster.Apply(new AddRestorePart(firstRestoreId, 0, [1, 2])).IsAccepted.Should().BeTrue("the sender repeats a part if the response was lost");
        cluster.Apply(new AddRestorePart(firstRestoreId, 0, [1, 3])).Message.Should().Be("part 0 is out of order: the next one is 1");
        cluster.Apply(new AddRestorePart(firstRestoreId, 2, [1])).Message.Should().Be("part 2 is out of order: the next one is 1");
        cluster.Apply(new AddRestorePart(firstRestoreId, -1, [1])).IsAccepted.Should().BeFalse();
        cluster.Apply(new AddRestorePart(firstRestoreId, 1, [])).Reason.Should().Be(RejectionReason.InvalidArgument);
        cluster.Apply(new AddRestorePart(firstRestoreId, 1, [.. new byte[RestoreRule.MaxPartBytes + 1]])).Message
            .Should().Be("data of 262145 bytes must be 1 to 262144 bytes");
        cluster.Apply(new FinishRestore(firstRestoreId, 2, new string('0', 64))).Message.Should().Be("only 1 of 2 parts of the backup have arrived");
        var secondRestoreId = cluster.Apply(new BeginRestore("")).Id;
        cluster.Current.IncomingBackup!.Parts.Should().BeEmpty();
        foreach (var command in new Command[]
        {
            new AddRestorePart(firstRestoreId, 0, [1]), new FinishRestore(firstRestoreId, 1, new string('0', 64)), new AbandonRestore(firstRestoreId, 0, ""),
        })
        {
            cluster.Apply(command).Message.Should().Be(
                $"restore {firstRestoreId} is not in progress: it was finished or abandoned, and restore {secondRestoreId} has started");
        }
    }

    [Fact]
    [Trait("Category", "Long")]
    public void AddPart_BeyondTheMaximumPartCount_IsRefused()
    {
        var id = cluster.Apply(new BeginRestore("")).Id;
        for (var number = 0; number < RestoreRule.MaxParts; number++)
        {
            cluster.Apply(new AddRestorePart(id, number, [1]));
        }

        var outcome = cluster.Apply(new AddRestorePart(id, RestoreRule.MaxParts, [1]));

        outcome.Reason.Should().Be(RejectionReason.LimitReached);
        outcome.Message.Should().Be("the backup is too large: at most 268435456 compressed bytes in 16384 parts can be restored");
    }

    [Fact]
    public void Abandon_LeavesTheClusterEmpty()
    {
        var id = cluster.SendBackupParts(RestoreSteps.SplitIntoParts(SampleBackup()));
        cluster.Apply(new AbandonRestore(id, 0, "")).Reason.Should().Be(RejectionReason.Outdated);

        cluster.Apply(new AbandonRestore(id, cluster.Current.IncomingBackup!.Parts.Length, "its sender gave up")).IsAccepted.Should().BeTrue();

        cluster.Current.IncomingBackup.Should().BeNull();
        cluster.Current.Freeze.Should().BeNull();
        cluster.Register(1).Id.Should().Be(1);
    }

    [Fact]
    public void Abandon_AfterAHeartbeatFromAnUnknownWorker_KeepsTheClusterFrozen()
    {
        var id = cluster.Apply(new BeginRestore("")).Id;
        cluster.Apply(TestCluster.Heartbeat(3)).IsAccepted.Should().BeFalse();

        cluster.Apply(new AbandonRestore(id, 0, "")).IsAccepted.Should().BeTrue();

        cluster.Current.Freeze!.SeenWorkerId.Should().Be(3);
        cluster.Apply(new BeginRestore("")).IsAccepted.Should().BeTrue("the cluster still counts as new");
    }

    [Fact]
    public void Finish_DamagedBackup_IsRefusedAndChangesNothing()
    {
        var validFile = RestoreSteps.Serialize(SampleBackup());
        var truncatedFile = validFile[..(validFile.Length / 2)];
        var cases = new (byte[] File, string Expected)[]
        {
            (truncatedFile, "snapshot: cut short"),
            ("hello\n"u8.ToArray(), "snapshot is damaged at line 0"),
            (RestoreSteps.Serialize(PlacementSnapshot.Empty), "it comes from a cluster that was never initialized"),
        };
        foreach (var (file, expected) in cases)
        {
            var parts = RestoreSteps.SplitIntoParts(file);
            var id = cluster.SendBackupParts(parts);
            var before = cluster.Current;

            var outcome = cluster.Apply(new FinishRestore(id, parts.Length, RestoreSteps.ComputeSha256(parts)));

            outcome.Reason.Should().Be(RejectionReason.FailedPrecondition);
            outcome.Message.Should().StartWith("the backup cannot be restored: ").And.Contain(expected);
            cluster.Current.Revision.Should().Be(before.Revision);
            cluster.Apply(new FinishRestore(id, parts.Length, new string('0', 64))).Message.Should().Contain("the received parts have SHA-256");
        }

        var uncompressedRestoreId = cluster.Apply(new BeginRestore("")).Id;
        cluster.Apply(new AddRestorePart(uncompressedRestoreId, 0, [1, 2, 3]));
        cluster.Apply(new FinishRestore(uncompressedRestoreId, 1, RestoreSteps.ComputeSha256([[1, 2, 3]]))).Message.Should().Contain("it is not valid gzip data");
    }

    [Fact]
    public void Finish_InconsistentState_NamesTheProblem()
    {
        var state = SampleBackup();

        // In the expected messages, "it" is the backup.
        var cases = new (PlacementSnapshot Backup, string Expected)[]
        {
            (state with { NextWorkerId = 2 }, "it contains worker 2, but its next worker id is only 2"),
            (state with { NextShardId = 1 }, "it contains shard 1, but its next shard id is only 1"),
            (state with { Workers = state.Workers.Remove(2) }, "its shard 1 is on worker 2, but the worker does not list the shard"),
            (state with { Workers = state.Workers.SetItem(1, state.Workers[1] with { Shards = [77] }) }, "its worker 1 holds shard 77, but the shard does not list the worker"),
            (state with { Settings = state.Settings with { MaxWorkers = 0 } }, "max_workers 0 must be"),
            (state with { NextWorkerId = uint.MaxValue - 5 }, "its next worker id, 4294967290, cannot be raised by 1048576: the maximum is 4294967295"),
            (state with { NextShardId = uint.MaxValue }, "its next shard id, 4294967295, cannot be raised"),
            (state with { AssignmentsEpoch = ulong.MaxValue }, "its assignments epoch, 18446744073709551615, cannot be raised"),
            (state with { Shards = state.Shards.SetItem(1, state.Shards[1] with { Epoch = long.MaxValue }) }, "its epoch of shard 1, 9223372036854775807, cannot be raised"),
        };
        foreach (var (backup, expected) in cases)
        {
            cluster.Restore(backup).Message.Should().Contain(expected);
        }

        cluster.Restore(state).IsAccepted.Should().BeTrue("the failed attempts changed nothing");
        cluster.Apply(new BeginRestore("")).Message.Should().StartWith("cluster 8 is not new", "a cluster can be restored only once");
    }

    [Fact]
    public void Finish_BackupWhoseClockIsAhead_KeepsTheLaterTime()
    {
        var backup = SampleBackup() with { ClockUnixMs = 9_000_000_000 };

        cluster.Restore(backup).IsAccepted.Should().BeTrue();

        cluster.Current.ClockUnixMs.Should().Be(9_000_000_000);
        cluster.Current.Freeze!.SinceUnixMs.Should().Be(9_000_000_000);
    }

    [Fact]
    public void Finish_RetriedWithTheSameIdempotencyKey_ReturnsTheFirstOutcome()
    {
        var parts = RestoreSteps.SplitIntoParts(SampleBackup());
        var finish = new FinishRestore(cluster.SendBackupParts(parts), parts.Length, RestoreSteps.ComputeSha256(parts));
        var key = new IdempotencyKey("once", new string('a', 64));

        cluster.Apply(finish, key).Should().Be(CommandOutcome.Accepted(7));

        cluster.Apply(finish, key).Should().Be(CommandOutcome.Accepted(7));
    }

    private static PlacementSnapshot SampleBackup()
    {
        var source = TestCluster.WithOneShard();
        source.Apply(new InitializeCluster(new ClusterIdentity(7, new string('7', 32)), source.Current.Settings));
        return source.Current;
    }

    // Describes the state without its counters, identity and freeze. Subtracts epochOffset from each shard epoch.
    private static string[] DescribeContent(PlacementSnapshot state, ulong epochOffset) =>
    [
        .. state.Workers.Values.Select(worker => ToJson(worker with { AssignmentsRevision = 0 })),
        .. state.AbsentWorkers.Values.Select(ToJson),
        .. state.Rerankers.Values.Select(ToJson),
        .. state.Collections.Values.Select(collection => $"{collection.Name} {collection.ReplicationFactor} {string.Join(',', collection.Routes.ShardIds)}"),
        .. state.Shards.Values.Select(shard => ToJson(shard with
        {
            Epoch = shard.Epoch - epochOffset,
            Published = null,
            Reported = null,
            SearchCopies = null,
            Scrub = shard.Scrub is { } scrub ? scrub with { ComparedRevision = 0 } : null,
        })),
        .. state.SettingsHistory.Select(ToJson),
        ToJson(state.Settings),
        ToJson(state.Pauses),
        string.Join(',', state.MovingShards) + ' ' + string.Join(',', state.MisreplicatedShards) + ' ' + string.Join(',', state.NeverLedShards),
    ];

    // The restore of an older backup fills the fields of level 13.
    private static PlacementSnapshot WithoutFilledFields(PlacementSnapshot state)
    {
        var workers = state.Workers.Values
            .Select(worker => worker with { EventRevision = null, ConfirmedRevision = null });
        var shards = state.Shards.Values.Select(shard => shard with
        {
            Move = shard.Move is { } move ? move with { Cause = null } : null,
            IsGroupUnverified = null,
        });
        return state with
        {
            Workers = state.Workers.SetItems(workers.Select(worker => KeyValuePair.Create(worker.Id, worker))),
            Shards = state.Shards.SetItems(shards.Select(shard => KeyValuePair.Create(shard.Id, shard))),
        };
    }

    private static string ToJson<T>(T value) => System.Text.Json.JsonSerializer.Serialize(value);
}
