using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;

namespace Vectron.PlacementDriver.StateMachine.Tests.Workers;

public sealed class ReplicaIndexLookupTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Find_WhateverTheLikelyPosition_GivesTheSameIndexes(int likelyPosition)
    {
        ImmutableArray<ReplicaIndex> indexes = [new(2, 20), new(3, 30), new(5, 50)];
        ulong[] shardIds = [1, 2, 3, 4, 5, 6];

        shardIds.Select(id => ReplicaIndexes.Find(indexes, id, likelyPosition)).Should().Equal(0, 20, 30, 0, 50, 0);
        ReplicaIndexes.Find(indexes: null, shardId: 2, likelyPosition).Should().Be(0);
    }
}
