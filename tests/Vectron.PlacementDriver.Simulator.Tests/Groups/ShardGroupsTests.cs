using System.Collections.Immutable;
using Vectron.PlacementDriver.Simulator.Groups;

namespace Vectron.PlacementDriver.Simulator.Tests.Groups;

public sealed class ShardGroupsTests
{
    [Fact]
    public void Election_SameSeedAndEvents_ElectsTheSameLeaders()
    {
        ElectLeaders(seed: 5).Should().Equal(ElectLeaders(seed: 5));
        ElectLeaders(seed: 5).Should().NotEqual(ElectLeaders(seed: 6));
        ElectLeaders(seed: 5).Distinct().Should().HaveCountGreaterThan(1, "different groups elect different leaders");
    }

    [Fact]
    public void Leader_MajorityStops_GroupHasNoLeader()
    {
        var groups = CreateBootstrappedGroup(1);

        groups.Stop(1, 1);
        groups.Stop(1, 2);

        groups.GetView(1)!.Leader.Should().Be(0);
        groups.TryWrite(1).Should().BeFalse();
        groups.TryAddMember(1, 3, 4, "r4:1").IsCommitted.Should().BeFalse();
    }

    [Fact]
    public void ConfigChangeId_MemberAdded_IsTheLogIndexOfTheChange()
    {
        var groups = CreateBootstrappedGroup(1);
        var before = groups.GetView(1)!;

        groups.TryAddMember(1, before.Leader, 4, "r4:1").IsCommitted.Should().BeTrue();

        groups.GetView(1)!.ConfigChangeId.Should().Be(before.ConfigChangeId + 2, "the election took an entry too");
    }

    private static ulong[] ElectLeaders(ulong seed) =>
        [.. Enumerable.Range(1, 32).Select(shard => CreateBootstrappedGroup((ulong)shard, seed).GetView((ulong)shard)!.Leader)];

    private static ShardGroups CreateBootstrappedGroup(ulong shardId, ulong seed = 1)
    {
        var members = ImmutableSortedDictionary.CreateRange(
            Enumerable.Range(1, 3).Select(id => KeyValuePair.Create((ulong)id, $"r{id}:1")));
        var groups = new ShardGroups(seed);
        foreach (var id in members.Keys)
        {
            groups.Bootstrap(shardId, "docs", id, members).Should().Be(StartOutcome.Running);
        }

        return groups;
    }
}
