using System.Text.RegularExpressions;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Architecture.Tests;

/// <summary>Checks that src/README.md leads to files that exist, and that names say what they hold.</summary>
public sealed partial class MapTests
{
    private static readonly string[] SuitesThatSpanProjects = ["Architecture", "Cluster", "Compatibility", "Page"];

    private static readonly string Source = Path.Combine(Repository.Root, "src");

    private static readonly string[] Projects = GetProjects("src");

    [Fact]
    public void PathsInTheMap_Exist() =>
        PathRegex().Matches(File.ReadAllText(Path.Combine(Source, "README.md")))
            .Select(match => match.Groups[1].Value)
            .Should().NotBeEmpty()
            .And.OnlyContain(path => Exists(path) || Projects.Any(project => Exists($"{project}/{path}")));

    [Fact]
    public void Suites_AreNamedAfterTheProjectThatTheyTest() =>
        GetProjects("tests")
            .Where(project => project.EndsWith(".Tests", StringComparison.Ordinal))
            .Select(Path.GetFileNameWithoutExtension)
            .Except(Projects)
            .Should().BeEquivalentTo(SuitesThatSpanProjects);

    [Fact]
    public void Health_NamesOnlyTheProject() =>
        SourceFile.ProductFiles.Select(file => file.Path).Should().NotContainMatch("*/Health/*");

    private static bool Exists(string path) => Path.Exists(Path.Combine(Source, Repository.ProjectPrefix + path));

    private static string[] GetProjects(string folder) =>
    [
        .. Repository.GetFiles(folder, "*.csproj")
            .Select(path => Path.GetFileNameWithoutExtension(path)[Repository.ProjectPrefix.Length..]),
    ];

    [GeneratedRegex(@"`([A-Z]\w+/[\w./]*)`")]
    private static partial Regex PathRegex();
}
