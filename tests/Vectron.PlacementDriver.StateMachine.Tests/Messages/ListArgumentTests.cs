using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Messages;

namespace Vectron.PlacementDriver.StateMachine.Tests.Messages;

public sealed class ListArgumentTests
{
    private static readonly MessageArgument List = ImmutableArray.Create(1UL, 2UL);

    [Fact]
    public void List_EqualsOnlyAListOfTheSameItems()
    {
        (List == ImmutableArray.Create(1UL, 2UL)).Should().BeTrue();
        (List == ImmutableArray.Create(2UL, 1UL)).Should().BeFalse();
        (List == "1, 2").Should().BeFalse();
    }

    [Fact]
    public void ToString_JoinsTheItems() => List.ToString().Should().Be("1, 2");
}
