using System.Text.RegularExpressions;
using System.Xml.Linq;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Architecture.Tests;

/// <summary>Checks project and package references against the project map in src/README.md.</summary>
public sealed class ProjectReferenceTests
{
    // The allowed references. A transitive reference is listed if the project uses its types directly.
    private static readonly Dictionary<string, string[]> AllowedReferences = new(StringComparer.Ordinal)
    {
        ["Protocol"] = [],
        ["Routing"] = [],
        ["TextFormats"] = [],
        ["GrpcServing"] = [],
        ["Platform"] = ["TextFormats"],
        ["CommandLine"] = ["Platform", "TextFormats"],
        ["Health"] = ["Platform", "Protocol", "TextFormats"],
        ["StateMachine"] = ["Routing", "TextFormats"],
        ["Planning"] = ["Health", "StateMachine", "TextFormats"],
        ["Replication"] = ["GrpcServing", "Platform", "Protocol", "StateMachine", "TextFormats"],
        ["Server"] =
            ["GrpcServing", "Health", "Planning", "Platform", "Protocol", "Replication", "StateMachine", "TextFormats"],
        ["Client"] = ["Platform", "Protocol", "Routing", "TextFormats"],
        ["Scrubbing"] = ["Client", "Health", "Platform", "TextFormats"],
        ["Simulator"] = ["Client", "CommandLine", "GrpcServing", "Platform", "Scrubbing", "TextFormats"],
        ["Cli"] = ["Client", "CommandLine", "Health", "Platform", "Scrubbing", "TextFormats"],
        ["Samples"] = ["Client"],
        ["Demo"] = ["Cli", "Platform", "Server", "Simulator"],
        ["WorkerCheck"] = ["CommandLine", "GrpcServing", "Platform", "Protocol", "Routing", "TextFormats"],
    };

    // Packages that only certain projects may use, by name prefix.
    private static readonly Dictionary<string, string[]> RestrictedPackages = new(StringComparer.Ordinal)
    {
        ["DotNext"] = ["Replication"],
        ["Serilog"] = ["Server"],
        ["OpenTelemetry"] = ["Server"],
        ["Spectre.Console"] = ["Simulator", "Cli", "CommandLine"],
    };

    public static TheoryData<string> Projects => [.. GetProjectFiles().Select(GetShortName)];

    [Theory]
    [MemberData(nameof(Projects))]
    public void ProjectReferences_AreAllAllowed(string project)
    {
        AllowedReferences.Should().ContainKey(project, "a new project must be added to AllowedReferences");

        GetReferences(project, "ProjectReference").Select(GetShortName).Should().BeSubsetOf(AllowedReferences[project]);
    }

    [Theory]
    [MemberData(nameof(Projects))]
    public void RestrictedPackages_AreUsedOnlyWhereAllowed(string project)
    {
        var forbidden = GetReferences(project, "PackageReference")
            .Where(package => RestrictedPackages.Any(rule =>
                package.StartsWith(rule.Key, StringComparison.Ordinal) && !rule.Value.Contains(project)));

        forbidden.Should().BeEmpty();
    }

    [Theory]
    [InlineData("Routing")]
    [InlineData("TextFormats")]
    [InlineData("StateMachine")]
    [InlineData("Planning")]
    public void ProjectsWithoutInputOrOutput_ReferenceNoPackages(string project) =>
        GetReferences(project, "PackageReference").Concat(GetReferences(project, "FrameworkReference")).Should().BeEmpty();

    [Theory]
    [InlineData("Server", "DotNext")]
    [InlineData("Planning", "Grpc")]
    [InlineData("Planning", "Google")]
    [InlineData("Planning", "Microsoft.Extensions")]
    [InlineData("Planning", "Vectron.PlacementDriver.Platform")]
    [InlineData("Planning", "Vectron.PlacementDriver.Protocol")]
    [InlineData("Demo", "Vectron.PlacementDriver.StateMachine")]
    [InlineData("Demo", "Vectron.PlacementDriver.Planning")]
    [InlineData("Demo", "Vectron.PlacementDriver.Replication")]
    public void Usings_AvoidForbiddenNamespaces(string project, string forbiddenNamespace)
    {
        var offenders = Repository.GetCSharpFiles($"src/{Repository.ProjectPrefix}{project}")
            .Where(path => File.ReadLines(path).Any(line =>
                line.StartsWith("using ", StringComparison.Ordinal) &&
                line.Contains($" {forbiddenNamespace}", StringComparison.Ordinal)))
            .Select(Repository.GetRelativePath);

        offenders.Should().BeEmpty();
    }

    [Fact]
    public void CallsThatWriteToAWorker_AreDeclaredOnlyInTheWorkerCheck() =>
        Repository.GetFiles("protos", "*.proto").Concat(Repository.GetFiles("src", "*.proto"))
            .Where(path => Regex.IsMatch(File.ReadAllText(path), @"\brpc (Store|BatchStore|Delete)Vector\b"))
            .Select(Path.GetFileName)
            .Should().Equal("worker_calls.proto");

    [Fact]
    public void TestProjects_ShareCodeOnlyThroughTheTestKit() =>
        Repository.GetFiles("tests", "*.csproj")
            .SelectMany(path => XDocument.Load(path).Descendants()
                .Where(item => item.Name.LocalName is "Compile" or "ProjectReference")
                .Select(item => $"{GetShortName(path)} uses {item.Attribute("Include")?.Value}"))
            .Should().NotContainMatch("* uses *.Tests/*");

    private static string[] GetProjectFiles() =>
        Directory.GetFiles(Path.Combine(Repository.Root, "src"), "*.csproj", SearchOption.AllDirectories);

    private static string GetShortName(string projectPath) =>
        Path.GetFileNameWithoutExtension(projectPath)[Repository.ProjectPrefix.Length..];

    private static IEnumerable<string> GetReferences(string project, string elementName) =>
        XDocument.Load(GetProjectFiles().Single(path => GetShortName(path) == project))
            .Descendants(elementName)
            .Select(reference => reference.Attribute("Include")!.Value);
}
