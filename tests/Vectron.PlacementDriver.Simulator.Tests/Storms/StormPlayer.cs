using System.Diagnostics;
using System.Globalization;
using Xunit.Abstractions;

namespace Vectron.PlacementDriver.Simulator.Tests.Storms;

/// <summary>Does the work of <c>tests/storms</c>, which passes its arguments in the environment.</summary>
[Trait("Category", "Tool")]
public sealed class StormPlayer(ITestOutputHelper output)
{
    // In a shorter run, a rare phase may meet some fault never.
    private const int SeedsOfALongRun = 5_000;

    [StormCommand("STORM")]
    public void PlayOne()
    {
        var name = GetArgument("STORM");
        var storm = int.TryParse(name, CultureInfo.InvariantCulture, out var seed)
            ? StormGenerator.Draw(seed)
            : StormFile.Parse(File.ReadAllText(name));

        var verdict = StormRun.Play(storm);

        Print([StormFile.Write(storm), verdict.Diagnostics]);
        verdict.Breaches.Select(breach => $"{breach.Key}; {breach.Value}").Should().BeEmpty();
    }

    [StormCommand("FIRST")]
    public void PlayRange()
    {
        var first = int.Parse(GetArgument("FIRST"), CultureInfo.InvariantCulture);
        var count = int.Parse(GetArgument("LAST"), CultureInfo.InvariantCulture) - first + 1;
        var watch = Stopwatch.StartNew();

        var series = new StormSeries(first, count);

        Print([.. series.DescribeTotals(), "", .. series.DescribeStrikes(), ""]);
        Print(series.SeedsByBreach.Select(seeds => $"{seeds.Key}: seeds {string.Join(", ", seeds.Take(5))}"));
        Print([$"{count / watch.Elapsed.TotalHours:F0} seeds an hour"]);
        series.UnknownBreaches.Select(SaveShrunk).ToArray().Should().BeEmpty();
        if (count >= SeedsOfALongRun)
        {
            series.FindMissedPhases().Should().BeEmpty("a run proves nothing about what it never reaches");
        }
    }

    private static string GetArgument(string name) => StormCommandAttribute.Find(name)!;

    private string SaveShrunk(IGrouping<Breach, int> seeds, int number)
    {
        var folder = Directory.CreateDirectory(GetArgument("FOLDER"));
        var path = Path.Combine(folder.FullName, $"seed-{seeds.First()}-{number + 1}.json");
        File.WriteAllText(path, StormFile.Write(Shrinker.Shrink(StormGenerator.Draw(seeds.First()), seeds.Key)));
        Print([$"A new breach is shrunk in {path}: {seeds.Key}"]);
        return seeds.Key.ToString();
    }

    private void Print(IEnumerable<string> lines) => output.WriteLine(string.Join('\n', lines));
}
