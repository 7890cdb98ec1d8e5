using System.Text.RegularExpressions;
using Vectron.PlacementDriver.Routing;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.WorkerCheck.Lab;
using Vectron.PlacementDriver.WorkerCheck.Recipes;
using Vectron.PlacementDriver.WorkerCheck.Verdicts;

namespace Vectron.PlacementDriver.WorkerCheck.Tests;

/// <summary>The recipes cover the manual's changes, and keep the inputs with which they were tried.</summary>
public sealed class CatalogueTests
{
    [Fact]
    public void Changes_AreThoseOfTheManual_InTheSameSections()
    {
        var page = File.ReadAllText(Path.Combine(Repository.Root, RecommendedChange.MainPage));
        var listed = page.Split("\n### ").SelectMany(section => Regex
            .Matches(section, @"^\| (\d+) \| `", RegexOptions.Multiline)
            .Select(row => $"{row.Groups[1]} {section.Split('\n')[0].ToLowerInvariant().Replace(' ', '-')}"));

        RecommendedChange.All.Where(change => !change.IsOptional)
            .Select(change => $"{change.Number} {change.Section}").Should().BeEquivalentTo(listed);
    }

    [Fact]
    public void OptionalChanges_HaveASectionOnTheirOwnPage()
    {
        var anchors = File.ReadLines(Path.Combine(Repository.Root, RecommendedChange.OptionalPage))
            .Where(line => line.StartsWith("## ", StringComparison.Ordinal))
            .Select(line => line[3..].ToLowerInvariant().Replace(":", "").Replace(' ', '-'));

        anchors.Should().Contain(RecommendedChange.All.Where(each => each.IsOptional).Select(each => each.Section));
    }

    [Fact]
    public void Numbers_AreThoseOfAllChanges() =>
        (RecommendedChange.Numbers, string.Join(' ', RecommendedChange.All.Select(change => change.Number)))
            .Should().Be(("1 to 16, 18, 20, or 21", $"{string.Join(' ', Enumerable.Range(1, 16))} 18 20 21"));

    [Fact]
    public void EveryChange_HasARecipe() =>
        Recipe.CreateAll().SelectMany(recipe => recipe.Changes).Distinct().Order()
            .Should().Equal(RecommendedChange.All.Select(change => change.Number));

    // The C++ standard requires this value of std::minstd_rand ([rand.predef]).
    [Fact]
    public void RandomPoints_AreThoseOfMinstd()
    {
        var random = new RandomPoints();

        var numbers = Enumerable.Range(0, 10_000).Select(_ => random.Next()).ToArray();

        numbers[^1].Should().Be(399_268_537.0 / int.MaxValue);
    }

    [Fact]
    public void List_HasTheWorkersFormat()
    {
        var record = new DriverRecord(2, "grpc-2", "raft-2");
        var leader = new DriverRecord(1, "grpc-1", "raft-1");
        record.List(new ListedShard(4, ListedShard.Cosine, [leader, record], Bootstrap: false));

        record.FormatList().Should().Be("""
            [{"shard_info":{"shard_id":4,"collection":"c4","replicas":[1,2],"epoch":1,"dimension":8,
            "distance":"cosine"},"initial_members":{"1":"raft-1","2":"raft-2"},"bootstrap":false}]
            """.ReplaceLineEndings(""));
    }

    [Fact]
    public void List_OfASplit_HasTheDriversFormat()
    {
        var record = new DriverRecord(1, "grpc-1", "raft-1");
        var list = new SplitList(record);
        list.Found();
        list.Begin(parts: 2);
        list.Seal();
        var successor = list.Successors[1].ToJson(record)["shard_info"]!.ToJsonString();
        list.ChangeRoutes();
        var origin = list.Origin.ToJson(record)["shard_info"]!.ToJsonString();

        successor.Should().Be("""
            {"shard_id":3,"collection":"c1","replicas":[1],"epoch":1,"dimension":8,"distance":"euclidean",
            "key_range_start":9223372036854775808,"key_range_end":18446744073709551615,"origins":[1]}
            """.ReplaceLineEndings(""));
        origin.Should().Contain("\"epoch\":3,").And.EndWith("\"sealed\":true,\"retiring\":true}");
    }

    // A successor without vectors could not show a defect of the copy.
    [Fact]
    public void IdsOfASplit_FallIntoEveryPart() => KeyRange.SplitWhole(4).Should().OnlyContain(
        range => Enumerable.Range(6, 34).Any(number => range.Contains(Hash(number))));

    private static ulong Hash(int number) => KeyHash.Of(SplitContents.GetId(number));
}
