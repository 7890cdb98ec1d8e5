using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Tests.Copies;

/// <summary>Malformed confirmations and scrub records are refused with their cause.</summary>
public sealed class ScrubValidationTests
{
    private static readonly ScrubResult Result = new(Revision: 1, AppliedIndex: 0, [], []);
    private static readonly ScrubbedShard Shard = new(ShardId: 1, Epoch: 1, [1], [], Result);

    [Fact]
    public void ConfirmCopies_WithoutShardsOrRevision_IsInvalid()
    {
        new ConfirmCopies(1, 0, default).Validate().Should().Be("the list of shards is missing");
        new ConfirmCopies(1, 0, []).Validate().Should().Be("revision is required");
    }

    [Fact]
    public void RecordScrub_MalformedShard_IsInvalid()
    {
        new RecordScrub([]).Validate().Should().Be("shards is required");
        Validate(null!).Should().Be("a list of workers is missing");
        Validate(Shard with { CheckedWorkerIds = default }).Should().Be("a list of workers is missing");
        Validate(Shard with { PoorIndexWorkerIds = default }).Should().Be("a list of workers is missing");
        Validate(Shard with { Result = Result with { IsEmpty = true } })
            .Should().Be("an empty result cannot have checked_worker_ids");
    }

    [Fact]
    public void RecordScrub_MalformedResult_IsInvalid()
    {
        var longId = new string('x', MissingVector.MaxIdLength + 1);
        (ScrubResult Result, string Error)[] cases =
        [
            (Result with { Revision = 0 }, "revision is required"),
            (Result with { Findings = default }, "a list of results is missing"),
            (Result with { Differences = default }, "a list of results is missing"),
            (Result with { Findings = [new(1, CopyVerdict.None, -1)] }, "held_percent must be from 0 to 100"),
            (Result with { Findings = [new(1, CopyVerdict.None, 101)] }, "held_percent must be from 0 to 100"),
            (Result with { Findings = [new(1, (CopyVerdict)99, 0)] }, "verdict is unknown"),
            (Result with { Differences = [new(1, 1)] }, "a difference must name two workers"),
            (Result with { Differences = [new(1, 2, "")] }, "a vector id is empty or too long"),
            (Result with { Differences = [new(1, 2, longId)] }, "a vector id is empty or too long"),
        ];

        foreach (var (result, error) in cases)
        {
            Validate(Shard with { Result = result }).Should().Be(error);
        }
    }

    [Fact]
    public void RequiredLevel_OnlySomeShardsHaveResults_IsThatOfResults()
    {
        var scrub = new RecordScrub([null!, Shard with { Result = null }, Shard]);

        scrub.GetRequiredFeatureLevel().Should().Be(Level5.ContinuousScrubs);
    }

    private static string? Validate(ScrubbedShard shard) => new RecordScrub([shard]).Validate();
}
