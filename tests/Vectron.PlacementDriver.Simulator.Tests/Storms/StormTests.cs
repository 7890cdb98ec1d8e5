namespace Vectron.PlacementDriver.Simulator.Tests.Storms;

/// <summary>Plays the fixed seeds, and the shrunk storms that once showed a fault.</summary>
[Trait("Subject", "Copies")]
public sealed class StormTests
{
    private const int FixedSeedCount = 100;
    private const string TotalsFile = "storms.txt";

    private static readonly string FilesFolder = Path.Combine(AppContext.BaseDirectory, "Storms", "Files");

    public static TheoryData<string> FileNames =>
        [.. Directory.GetFiles(FilesFolder).Select(path => Path.GetFileName(path)).Order(StringComparer.Ordinal)];

    [Fact]
    [Trait("Category", "Long")]
    public void Play_FixedSeeds_BreaksNoNewPromiseAndCostsWhatTheGoldenFileSays()
    {
        var series = new StormSeries(firstSeed: 1, FixedSeedCount);

        series.UnknownBreaches.Select(seeds => $"{seeds.Key} (tests/storms {seeds.First()})").Should().BeEmpty();
        if (Environment.GetEnvironmentVariable("VECTRON_GOLDEN_DIR") is { } rewriteFolder)
        {
            File.WriteAllLines(Path.Combine(rewriteFolder, TotalsFile), series.DescribeTotals());
            return;
        }

        var recorded = File.ReadAllLines(Path.Combine(AppContext.BaseDirectory, "Golden", TotalsFile));
        series.DescribeTotals().Should().Equal(recorded, "the totals must match Golden/{0}", TotalsFile);
    }

    [Theory]
    [MemberData(nameof(FileNames))]
    [Trait("Category", "Long")]
    public void Play_ShrunkStorm_ShowsItsBreachForAsLongAsThatIsListed(string name)
    {
        var storm = ReadFile(name);

        var verdict = StormRun.Play(storm);

        verdict.Breaches.Keys.Where(breach => !KnownFailures.Contains(breach))
            .Should().BeEmpty("{0}", verdict.Diagnostics);
        if (KnownFailures.All.Contains(storm.Cluster.About))
        {
            verdict.Breaches.Keys.Select(breach => breach.ToString())
                .Should().Contain(storm.Cluster.About, "a mended fault must leave known-failures.txt");
        }
    }

    [Fact]
    public void KnownFailures_EachHasAShrunkStorm() =>
        KnownFailures.All.Except(Directory.GetFiles(FilesFolder).Select(path => ReadFile(path).Cluster.About))
            .Should().BeEmpty();

    [Fact]
    public void Write_DrawnStorms_ReadsBackTheSame()
    {
        foreach (var storm in Enumerable.Range(1, 20).Select(StormGenerator.Draw))
        {
            var text = StormFile.Write(storm);

            StormFile.Parse(text).Should().BeEquivalentTo(storm, options => options.ComparingRecordsByMembers());
        }
    }

    [Fact]
    public void Draw_ManySeeds_AimsEveryFaultAtEveryPhaseAndVictim()
    {
        AimedFault[] faults = [.. Enumerable.Range(1, 5_000).SelectMany(seed => StormGenerator.Draw(seed).Faults)];

        faults.DistinctBy(fault => (fault.Kind, fault.Phase))
            .Should().HaveCount(Enum.GetValues<FaultKind>().Length * Enum.GetValues<Phase>().Length);
        faults.Select(fault => fault.Victim).Distinct().Should().BeEquivalentTo(Enum.GetValues<Victim>());
    }

    private static Storm ReadFile(string name) => StormFile.Parse(File.ReadAllText(Path.Combine(FilesFolder, name)));
}
