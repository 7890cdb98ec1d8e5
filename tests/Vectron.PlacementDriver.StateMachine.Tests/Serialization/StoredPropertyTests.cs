using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Pools;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.StateMachine.Tests.Serialization;

/// <summary>
/// A snapshot must store every property of the state. Otherwise a node that starts from it differs from the others.
/// </summary>
public sealed class StoredPropertyTests
{
    [Fact]
    public void SerializedRecords_StoreEveryProperty()
    {
        var stored = StoredName.List("snapshot", DomainJson.Default.SnapshotLine)
            .Select(name => name.Property?.AttributeProvider).OfType<PropertyInfo>().ToArray();

        var all = stored.SelectMany(property => GetSettableProperties(property.DeclaringType!));

        all.Select(GetName).Except(stored.Select(GetName)).Should().BeEquivalentTo(
            ["IncomingBackup.Parts", "IncomingBackup.TotalBytes", "Shard.Rare", "Worker.NewShardIds",
                "HistoryEntry.Remark"],
            "a backup's parts have lines of their own, Rare and NewShardIds back stored properties, "
            + "and a query adds Remark");
    }

    [Fact]
    public void CopiedRecords_KeepEveryPropertyInASnapshot()
    {
        var sample = CreateSample();

        var read = SnapshotCodec.Read(new MemoryStream(SampleSnapshot.Serialize(sample)));

        foreach (var (before, after) in GetCopiedRecords(sample).Zip(GetCopiedRecords(read)))
        {
            foreach (var property in GetSettableProperties(before.GetType()))
            {
                property.GetValue(after).Should().BeEquivalentTo(
                    property.GetValue(before), "SnapshotWriter and SnapshotBuilder must copy {0}", GetName(property));
            }
        }
    }

    [Fact]
    public void Sample_SetsEveryPropertyOfTheCopiedRecords() =>
        GetCopiedRecords(CreateSample()).SelectMany(FindUnsetProperties).Select(GetName).Should().Equal(
            ["PlacementSnapshot.LeaderSinceUnixMs"],
            "only this one is local to a node, and the loss of another shows only if CreateSample gives it a value");

    private static PlacementSnapshot CreateSample()
    {
        var state = SampleSnapshot.FullyPopulated;
        var collection = state.Collections["docs"] with
        {
            ChosenShards = 1,
            IsDeleteProtected = true,
            Split = new(Shards: 2, Parts: 2, Origins: [9], SkipsBackup: true),
            SplitFailure = MessageCode.SplitCancelled.With(),
        };
        var counts = new CountDifference(1, 4, 2, 5) { Outliers = [new(1, HasMore: false)] };
        var shard = state.Shards[9] with { Bootstrapped = false, Repair = new(1), CountDifference = counts };
        var outage = new CollectionOutage("docs", SinceUnixMs: 12, ReadsFail: true, WorkerIds: [1, 2]);
        var outageEntry = state.History.Entries[0] with { Subject = HistorySubject.Outage, Outages = [outage] };
        return state with
        {
            FeatureLevel = FeatureLevels.Newest,
            Collections = state.Collections.SetItem("docs", collection),
            Shards = state.Shards.SetItem(9, shard),
            OutvotedCopies = state.OutvotedCopies.Update(state.Shards[9], shard),
            NeverLedShards = [9],
            DamagedShards = [9],
            ReservedWorkerIds = [40],
            LostStateSigns = new(MessageCode.OldWorkerReported.With(), 5) { OldWorkerUnixMs = 4, SeenShardId = 3 },
            FirstShardId = 1,
            LastingHistory = HistoryLedger.Of([outageEntry]),
            OpenOutages = state.OpenOutages.Add("docs", outage),
            NewerBackupIds = new(8, 9),
            PoolMembers = PoolMember.None.Add("w9:9191", new("w9:9191", "large")),
            Revocations = [new("operator/tom", 10, 11) { BlockedUnixMs = 11, AdmittedUnixMs = 12, BackupFile = "b" }],
            FirstDay = new(6) { RunningWorkerId = 7, UsedDiskAddress = "w8:9191" },
        };
    }

    // The serializer never sees these records. Their properties are copied to and from other records one by one.
    private static object[] GetCopiedRecords(PlacementSnapshot state) =>
        [state.Collections["docs"], state.Idempotency.ByKey["a"], state.Idempotency, state.History, state];

    private static IEnumerable<PropertyInfo> FindUnsetProperties(object record)
    {
        var type = record.GetType();
        var blank = type.GetConstructor([])?.Invoke([]) ?? RuntimeHelpers.GetUninitializedObject(type);
        return GetSettableProperties(type).Where(property =>
            IsEmpty(property.GetValue(record)) || Equals(property.GetValue(record), property.GetValue(blank)));
    }

    private static bool IsEmpty(object? value) => value is IEnumerable items && !items.Cast<object>().Any();

    private static IEnumerable<PropertyInfo> GetSettableProperties(Type type) =>
        type.GetProperties(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic)
            .Where(property => property.CanWrite);

    private static string GetName(PropertyInfo property) => $"{property.DeclaringType!.Name}.{property.Name}";
}
