using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Architecture.Tests;

/// <summary>Checks that every pull request runs the tests of DotNext's defects, although many are long.</summary>
public sealed partial class ConsensusJobTests
{
    // Other attributes, and the argument Skip, can keep a test from running on GitHub's runners.
    private static readonly string[] TestAttributes = ["Fact", "Theory", "LinuxFact", "LinuxTheory"];

    [Fact]
    public void Job_RunsEveryTestOfTheDotNextRows()
    {
        var testsOfJob = ReadSelections().SelectMany(FindTests).ToArray();
        var rows = ReadFile("src/DEPENDENCIES.md").Split('\n')
            .Where(line => line.StartsWith("| DotNext", StringComparison.Ordinal))
            .Select(line => line.Split('|')[3])
            .ToArray();
        rows.Should().NotBeEmpty().And.OnlyContain(cell => TestNameRegex().IsMatch(cell));

        var names = rows.SelectMany(FindTestNames).Append("FailoverTests");

        names.Where(name => !RunsAll(name)).Should().BeEmpty("each must exist, and .ci/consensus must run all of it");

        bool RunsAll(string name)
        {
            var tests = FindTests(new Selection("tests/", name)).ToArray();
            return tests.Length > 0 && tests.All(test => testsOfJob.Contains(test) && IsNeverSkipped(test));
        }
    }

    // The test runner ignores a name that matches nothing.
    [Fact]
    public void Job_NamesOnlyTestsThatExist() =>
        ReadSelections().Where(selection => !FindTests(selection).Any()).Should().BeEmpty();

    [Fact]
    public void Job_RunsForEveryPullRequest() =>
        ReadFile(".github/workflows/tests.yml").Should().ContainAll("\n  pull_request:\n", "- run: .ci/consensus\n");

    private static IEnumerable<Selection> ReadSelections() =>
        from call in RunTestsRegex().Matches(ReadFile(".ci/consensus"))
        from name in FindTestNames(call.Groups["names"].Value)
        select new Selection($"tests/{Repository.ProjectPrefix}{call.Groups["suite"].Value}.Tests/", name);

    private static IEnumerable<string> FindTestNames(string text) =>
        TestNameRegex().Matches(text).Select(match => match.Value);

    private static IEnumerable<MethodDeclarationSyntax> FindTests(Selection selection)
    {
        var className = selection.Name.Split('.')[0];
        return
            from file in SourceFile.All
            where file.Path.Replace('\\', '/').StartsWith(selection.Folder, StringComparison.Ordinal)
            where Path.GetFileName(file.Path).StartsWith($"{className}.", StringComparison.Ordinal)
            from method in file.Nodes.OfType<MethodDeclarationSyntax>()
            where method.AttributeLists.Count > 0
            where selection.Name == className || selection.Name == $"{className}.{method.Identifier.Text}"
            select method;
    }

    private static bool IsNeverSkipped(MethodDeclarationSyntax test) =>
        test.AttributeLists.SelectMany(list => list.Attributes).Any(attribute =>
            TestAttributes.Contains(attribute.Name.ToString())
            && !attribute.ToString().Contains("Skip =", StringComparison.Ordinal));

    private static string ReadFile(string path) =>
        File.ReadAllText(Path.Combine(Repository.Root, path)).ReplaceLineEndings("\n");

    // A call may continue on further lines.
    [GeneratedRegex(@"^run_tests (?<suite>\w+)(?<names>(?:.*\\\n)*.*)", RegexOptions.Multiline)]
    private static partial Regex RunTestsRegex();

    [GeneratedRegex(@"\w+Tests\b(?:\.\w+)?")]
    private static partial Regex TestNameRegex();

    /// <summary>A test class, or one test as <c>Class.Method</c>, within a folder.</summary>
    private sealed record Selection(string Folder, string Name);
}
