using Vectron.PlacementDriver.StateMachine.Collections;

namespace Vectron.PlacementDriver.Cli.Tests.Collections;

/// <summary>Tests that <c>placement set</c> changes only the rules that it names.</summary>
public sealed class PlacementChangeTests
{
    [Fact]
    [Trait("Category", "Long")]
    public async Task Set_KeepsTheOtherRules()
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync();

        await SetAsync("--replication-factor", "5", "--force");
        await SetAsync("--avoid-zone", "f", "--require", "write", "--force");
        await SetAsync("--clear", "require", "--force");

        var collection = fixture.Replication.Current.Collections["docs"];
        collection.ReplicationFactor.Should().Be(5);
        collection.Placement.Should().Be(new CollectionPlacement([], [], ["f"]));

        async Task SetAsync(params string[] options)
        {
            var run = await fixture.RunAsync(["placement", "set", "docs", .. options]);
            run.ExitCode.Should().Be(0, run.ToString());
        }
    }
}
