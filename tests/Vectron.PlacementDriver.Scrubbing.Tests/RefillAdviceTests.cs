using System.Collections.Immutable;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Scrubbing.Tests;

/// <summary>
/// Tests the advice for workers 1 to 3. Voters and readings are written as in <see cref="ShardVoteTests"/>, and each
/// reading is in a shard of its own.
/// </summary>
public sealed class RefillAdviceTests
{
    private const string IfExisting = "If they should exist, as always with inserts only, ";
    private const string IfDeleted = "If they were deleted, ";
    private const string NoDonor =
        "a new collection in place of collection 'docs': no donor is right in every shard of ";

    private static readonly ulong[] WorkerIds = [1, 2, 3];

    [Theory]
    [InlineData("ooo", "11-", "Refill worker 3 from worker 1.")]
    [InlineData("eoo", "11-", "Refill worker 3 from worker 2.")]
    [InlineData("ooo", "11- -11", "Refill workers 1 and 3 from worker 2.")]
    [InlineData("ooo", "11- -11 1-1", "Load " + NoDonor + "workers 1, 2 and 3.")]
    [InlineData("ooo", "122", "Refill worker 1 from worker 2.")]
    [InlineData("ooe", "12-", "Refill worker 3 only from a donor whose values match your source.")]
    [InlineData("ooo", "1--", IfExisting + "refill workers 2 and 3 from worker 1.")]
    [InlineData("ooo", "1--", IfDeleted + "refill worker 1 from worker 2.")]
    [InlineData("oee", "1--", IfExisting + "refill workers 2 and 3 from worker 1.")]
    [InlineData("oee", "1-- -11", IfExisting + "load " + NoDonor + "workers 1, 2 and 3.")]
    [InlineData("oee", "1-- -11", IfDeleted + "refill worker 1 from worker 2.")]
    [InlineData("ooo", "12-", IfDeleted + "refill workers 1 and 2 from worker 3.")]
    public void Advice_SaysWhatApplies(string voters, string readings, string line) =>
        RefillAdvice.Describe(Scrub(voters, readings.Split(' '))).Should().Contain(line);

    [Theory]
    [InlineData("123", "In a tie, the donor must match your source*")]
    [InlineData("11- 123", "In a tie, the donor must match your source*")]
    [InlineData("11- 11?", "Find a donor for worker 3 first*")]
    [InlineData("1-?", "*find a donor for worker 2 first*")]
    public void Advice_InATieOrWithoutAnAnswer_NamesNoDonor(string readings, string pattern) =>
        RefillAdvice.Describe(Scrub("ooo", readings.Split(' ')))
            .Should().ContainMatch(pattern).And.NotContainMatch("*efill * from worker*");

    [Theory]
    [InlineData("122", "The vote is tied between different values of workers 1, 2 and 3*")]
    [InlineData("-11", IfDeleted + "refill workers 2 and 3 from worker 1.")]
    [InlineData("1--", IfExisting + "refill workers 2 and 3 from worker 1.")]
    public void Advice_IfOnlyOneCopyIsComplete_TrustsItAndStillAsksForTheSource(string reading, string undecided) =>
        RefillAdvice.Describe(Scrub("OEN", reading)).Should().ContainMatch(undecided).And.ContainInConsecutiveOrder(
            "In shard 1, the driver has reason to trust worker 1, because it knows of no missed writes there. "
                + "Worker 2 may have missed writes. "
                + "Worker 3 joined later, and may only repeat the copy that filled it.",
            "Worker 1 is the likely donor for workers 2 and 3.",
            "A copy can miss writes unnoticed, so check the ids against your source before a refill.");

    [Theory]
    [InlineData("OON", "122")]
    [InlineData("EEN", "1--")]
    [InlineData("DEN", "122")]
    [InlineData("ooo", "11-")]
    public void Advice_IfTheCompleteCopiesDisagreeOrDecide_TrustsNone(string voters, string reading) =>
        RefillAdvice.Describe(Scrub(voters, reading))
            .Should().NotContainMatch("*trust*").And.NotContainMatch("*likely*");

    [Fact]
    public void Advice_TrustsAProvenCopyRatherThanOneInDoubt() =>
        RefillAdvice.Describe(Scrub("ODN", "122"))
            .Should().Contain("Worker 1 is the likely donor for workers 2 and 3.");

    [Fact]
    public void Advice_ForACompleteCopyThatTheVoteBlames_DoesNotTrustIt()
    {
        var report = Scrub("oee", "1--");
        report = report with { Copies = report.Copies.SetItem(0, report.Copies[0] with { MissingIds = ["other"] }) };

        RefillAdvice.Describe(report).Should().NotContainMatch("*trust*");
    }

    [Fact]
    public void Advice_TrustsNoCopyThatIsOutvotedButSparedForItsOldVectors()
    {
        var report = Scrub("onn", "1--");
        var tally = ShardVoteTests.Vote("onn", ["122", "1--", "1--", "1--"]);

        RefillAdvice.Describe(report).Should().ContainMatch("*trust worker 1*");
        RefillAdvice.Describe(report with { Disputes = tally.GetDisputes(shardId: 1) })
            .Should().NotContainMatch("*trust*").And.NotContainMatch("*likely donor*");
    }

    [Theory]
    [InlineData("is unread in another shard")]
    [InlineData("lacks another shard")]
    [InlineData("is wrong in another shard")]
    [InlineData("has a poor index")]
    public void TrustedCopy_ThatFailsACheckOfThePlan_IsNoLikelyDonor(string flaw)
    {
        var report = Scrub("OEN", "122", flaw switch
        {
            "is unread in another shard" => "?11",
            "is wrong in another shard" => "-11",
            _ => "111",
        });
        var otherShard = report.ShardsWithFindings[1];
        if (flaw == "lacks another shard")
        {
            otherShard.Copies.RemoveAt(0);
        }

        report = flaw switch
        {
            "has a poor index" =>
                report with { Copies = report.Copies.SetItem(0, report.Copies[0] with { PoorIndex = true }) },
            "is wrong in another shard" =>
                report with { Disputes = [report.Disputes[0], Scrub("ooo", "111", "-11").Disputes[0]] },
            _ => report,
        };

        RefillAdvice.Describe(report).Should().ContainMatch("*trust worker 1*").And.NotContainMatch("*likely donor*");
    }

    [Theory]
    [InlineData(true, RefillOutlook.Possible)]
    [InlineData(false, RefillOutlook.NotCompared)]
    internal void Donor_IsFoundWithoutADeadReplica_OnlyIfThatHasNoVote(bool isDispensable, RefillOutlook outlook)
    {
        var report = Scrub("ooo", "11-");
        report.ShardsByWorker[3][0].Copies.Insert(0, new() { Proven = true, DispensableSource = isDispensable });

        FindDonorOfWorker3(report).Should().Be((outlook, isDispensable ? 1UL : 0));
    }

    [Theory]
    [InlineData("1--", "remove")]
    [InlineData("122", "change")]
    public void Advice_SaysWhatARefillDoesToTheVectorsOfItsTarget(string reading, string effect)
    {
        var report = Scrub("OEN", reading);
        report = report with
        {
            Copies = report.Copies.SetItem(0, report.Copies[0] with { DifferingIds = ["0"] }),
            Differences = [(1, new CopyDifference { HolderId = 1, WorkerId = 2, VectorId = "0" })],
        };

        RefillAdvice.Describe(report).Should()
            .Contain($"Refilling worker 1 from worker 2 would {effect} vectors of shard 1, such as '0'.");
    }

    [Fact]
    public void Advice_NamesOnlyTheDamagedCollections()
    {
        var report = Scrub("ooo", "11-", "-11", "1-1", "111");
        report.ShardsWithFindings[0].Collection = "invoices";
        report.ShardsWithFindings[3].Collection = "sound";

        RefillAdvice.Describe(report).Should()
            .ContainMatch("Load a new collection in place of collections 'docs', 'invoices': *")
            .And.NotContainMatch("*sound*");
    }

    [Theory]
    [InlineData(false, "With unchanged workers, a new collection is safer than a refill")]
    [InlineData(true, "To repair without a refill, load collection 'docs' again")]
    public void Advice_PrefersANewCollection_OnlyForUnchangedWorkers(bool hasFullSnapshots, string start)
    {
        var report = Scrub("ooo", "11-");
        report.ShardsWithFindings[0].Copies.ToList().ForEach(copy => copy.FullSnapshots = hasFullSnapshots);

        RefillAdvice.Describe(report)[0].Should().StartWith(start);
    }

    [Fact]
    public void Advice_ForAShardWithExtraReplicas_MentionsTheirRemoval()
    {
        var report = Scrub("ooe", "11-");
        report.ShardsWithFindings[0].SurplusCheck = SurplusCheck.Due;

        RefillAdvice.Describe(report).Should().ContainMatch("An extra replica needs no repair*");
    }

    [Fact]
    public void Donor_InEveryPairOfReadings_HoldsAllThatExists()
    {
        const string Answers = "1-";
        string[] readings = [.. from a in Answers from b in Answers from c in Answers select $"{a}{b}{c}"];
        var refills = (
            from voters in (string[])["ooo", "ooe", "oee", "eee"]
            from first in readings[..^1]
            from second in readings[..^1]
            let plan = new RefillPlan(Scrub(voters, first, second), RefillAssumption.LostInserts)
            from refill in plan.TargetIds.Select(plan.FindDonor)
            where refill.Outlook == RefillOutlook.Possible
            select (First: first, Second: second, Donor: (int)refill.DonorId - 1)).ToList();

        refills.Should().NotBeEmpty()
            .And.OnlyContain(refill => refill.First[refill.Donor] == '1' && refill.Second[refill.Donor] == '1');
    }

    [Fact]
    public void Donor_HasNeitherAPoorIndexNorAnEarlierLoss()
    {
        var report = Scrub("ooo", "11-");
        report = report with { Copies = report.Copies.SetItem(0, report.Copies[0] with { PoorIndex = true }) };
        FindDonorOfWorker3(report).Should().Be((RefillOutlook.Possible, 2));

        report.ShardsByWorker[3][0].Copies[1].Reason = "lacking";
        FindDonorOfWorker3(report).Should().Be((RefillOutlook.NoDonor, 0));
    }

    [Theory]
    [InlineData("eeo", 0)]
    [InlineData("eee", 1)]
    [InlineData("ooe", 1)]
    public void Donor_InAShardThatSeemsEmpty_HasNoMoreEvidenceThanTheTarget(string voters, ulong donorId) =>
        FindDonorOfWorker3(Scrub(voters, "11-", "???") with { EmptyShardIds = [2] }).DonorId.Should().Be(donorId);

    private static (RefillOutlook Outlook, ulong DonorId) FindDonorOfWorker3(ScrubOutcome report) =>
        new RefillPlan(report, RefillAssumption.LostInserts).FindDonor(3);

    private static ScrubOutcome Scrub(string voters, params string[] readings)
    {
        var (shards, results, disputes) = (new List<ShardCopies>(), new List<CopyResult>(), new List<Dispute>());
        foreach (var reading in readings)
        {
            var shard = new ShardCopies { ShardId = (ulong)shards.Count + 1, Collection = "docs" };
            shard.Copies.AddRange(voters.Select(CopyKind.Describe));
            foreach (var (copy, answer) in shard.Copies.Zip(reading))
            {
                copy.Obstacle = answer == '?' ? "it sends no heartbeats" : "";
                results.Add(new CopyCheck(shard.ShardId, copy).ToResult());
            }

            shards.Add(shard);
            var equal = string.Concat(reading.Select(answer => answer == '?' ? '?' : '1'));
            var tally = ShardVoteTests.Vote(voters, [reading, equal, equal]);
            disputes.AddRange(tally.GetDisputes(shard.ShardId));
        }

        return new ScrubOutcome(DryRun: false, shards.Count, [.. results], null, null, [])
        {
            Disputes = [.. disputes],
            ShardsWithFindings = [.. shards],
            ShardsByWorker = WorkerIds.ToDictionary(id => id, _ => shards.ToImmutableArray()),
        };
    }
}
