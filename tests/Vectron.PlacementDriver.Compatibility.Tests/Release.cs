using System.Globalization;

namespace Vectron.PlacementDriver.Compatibility.Tests;

/// <summary>
/// A release whose data this build must open. The file <c>tests/released-commits</c> lists all releases, oldest
/// first.
/// </summary>
/// <param name="Commit">The release's commit, which is also the name of the folder with its golden files.</param>
/// <param name="FeatureLevel">The highest feature level that the release supports.</param>
internal sealed record Release(string Commit, int FeatureLevel)
{
    public static IReadOnlyList<Release> All { get; } =
    [
        .. File.ReadLines(Path.Combine(AppContext.BaseDirectory, "released-commits"))
            .Select(line => line.Split(' '))
            .Select(fields => new Release(fields[0], int.Parse(fields[1], CultureInfo.InvariantCulture))),
    ];

    public static Release Newest => All[^1];

    /// <summary>
    /// The releases to compare with. When golden files are being recorded, this is only the newest release.
    /// </summary>
    public static IEnumerable<Release> UnderTest => GoldenFiles.IsRecording ? [Newest] : All;

    /// <summary>The commits of <see cref="UnderTest"/>, for theories.</summary>
    public static TheoryData<string> Commits => [.. UnderTest.Select(release => release.Commit)];

    /// <summary>The commits of all releases but the newest, for long theories.</summary>
    public static TheoryData<string> EarlierCommits => [.. All.SkipLast(1).Select(release => release.Commit)];

    /// <summary>The released feature levels below that of the newest release.</summary>
    public static IEnumerable<int> EarlierLevels =>
        All.Select(release => release.FeatureLevel).Except([Newest.FeatureLevel]);

    public static Release Of(string commit) => All.FirstOrDefault(release => release.Commit == commit)
        ?? throw new ArgumentException($"'{commit}' is not a release: use {string.Join(" or ", All.Select(release => release.Commit))}");

    /// <summary>Returns the last release of a feature level.</summary>
    public static Release OfLevel(int level) => All.Last(release => release.FeatureLevel == level);

    /// <summary>Returns the path of one of this release's golden files.</summary>
    public string GetGoldenFilePath(string name) => GoldenFiles.GetPath(Path.Combine(Commit, name));
}
