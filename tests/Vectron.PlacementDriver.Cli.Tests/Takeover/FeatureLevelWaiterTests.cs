using Vectron.PlacementDriver.Cli.Takeover;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Tests.Takeover;

/// <summary>Tests how <c>import</c> waits for a new cluster's feature level.</summary>
public sealed class FeatureLevelWaiterTests
{
    // The second node supports level 0 if it does not answer.
    [Theory]
    [InlineData(1, 7, true)]
    [InlineData(1, 6, true)]
    [InlineData(1, 0, true)]
    [InlineData(1, 1, false)]
    [InlineData(6, 6, false)]
    [InlineData(7, 0, false)]
    public async Task Wait_AsksAgainOnlyIfTheLevelMayRise(uint level, uint secondNodesLevel, bool asksAgain)
    {
        var answers = new Queue<GetClusterStatusResponse>([CreateStatus(level, secondNodesLevel), CreateStatus(7, 7)]);

        var notes = await FeatureLevelWaiter.WaitAsync(
            () => Task.FromResult(answers.Dequeue()), TimeSpan.FromMinutes(1), CancellationToken.None);

        answers.Should().HaveCount(asksAgain ? 0 : 1);
        notes.Should().HaveCount(secondNodesLevel == 1 ? 1 : 0);
    }

    [Fact]
    public async Task Wait_ANodeNeverAnswers_GivesUpWithANote()
    {
        var notes = await FeatureLevelWaiter.WaitAsync(
            () => Task.FromResult(CreateStatus(1, 0)), TimeSpan.FromMilliseconds(100), CancellationToken.None);

        notes.Should().ContainSingle().Which.Should().Contain("does not record which replicas may be empty");
    }

    private static GetClusterStatusResponse CreateStatus(uint level, uint secondNodesLevel) => new()
    {
        FeatureLevel = level,
        Nodes =
        {
            new NodeStatus { Member = true, MaxFeatureLevel = 7 },
            new NodeStatus { Member = true, MaxFeatureLevel = secondNodesLevel },
        },
    };
}
