using System.Globalization;

namespace Vectron.PlacementDriver.Compatibility.Tests;

/// <summary>A release that this build must stay compatible with. <c>tests/released-commits</c> lists them, oldest first.</summary>
/// <param name="Commit">Its commit, which also names the folder of its golden files.</param>
/// <param name="FeatureLevel">The highest level that it supports.</param>
internal sealed record Release(string Commit, int FeatureLevel)
{
    public static IReadOnlyList<Release> All { get; } =
    [
        .. File.ReadLines(Path.Combine(AppContext.BaseDirectory, "released-commits"))
            .Select(line => line.Split(' '))
            .Select(words => new Release(words[0], int.Parse(words[1], CultureInfo.InvariantCulture))),
    ];

    public static Release Newest => All[^1];

    /// <summary>
    /// The releases to compare with. When golden files are being recorded, this is only the newest release.
    /// </summary>
    public static IEnumerable<Release> Checked => GoldenFiles.Recording ? [Newest] : All;

    /// <summary>The commits of <see cref="Checked"/>, for theories.</summary>
    public static TheoryData<string> Commits => [.. Checked.Select(release => release.Commit)];

    public static Release Of(string commit) => All.FirstOrDefault(release => release.Commit == commit)
        ?? throw new ArgumentException($"'{commit}' is not a release: use {string.Join(" or ", All.Select(release => release.Commit))}");

    /// <summary>The path of one of its golden files.</summary>
    public string PathOf(string name) => GoldenFiles.PathOf(Path.Combine(Commit, name));
}
