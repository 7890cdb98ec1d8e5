using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Vectron.PlacementDriver.Architecture.Tests;

/// <summary>CI runs only on Linux, so it would not notice a test that fails everywhere else.</summary>
public sealed partial class LinuxOnlyTests
{
    [Fact]
    public void Tests_ThatNeedLinux_AreSkippedElsewhere()
    {
        var unmarkedTests = SourceFile.All.Except(SourceFile.ProductFiles)
            .Where(file => LinuxFeatureRegex().IsMatch(file.Text))
            .SelectMany(FindUnmarkedTests);

        string.Join('\n', unmarkedTests).Should().BeEmpty("these tests need [LinuxFact] or [LinuxTheory]");
    }

    private static IEnumerable<string> FindUnmarkedTests(SourceFile file)
    {
        var methods = file.Nodes.OfType<MethodDeclarationSyntax>().ToArray();
        foreach (var test in methods.Where(RunsEverywhere))
        {
            var code = GetReachableCode(test, methods);
            var checksTheSystem = code.Contains("OperatingSystem.Is", StringComparison.Ordinal);
            if (!checksTheSystem && LinuxFeatureRegex().Match(code) is { Success: true } feature)
            {
                yield return $"{file.Path}: {test.Identifier} uses {feature}";
            }
        }
    }

    private static bool RunsEverywhere(MethodDeclarationSyntax method) => method.AttributeLists
        .SelectMany(list => list.Attributes)
        .Any(attribute => attribute.Name.ToString() is "Fact" or "Theory");

    // Returns the text of a test, and of the methods in its file that it calls directly or indirectly.
    private static string GetReachableCode(MethodDeclarationSyntax test, MethodDeclarationSyntax[] methods)
    {
        List<MethodDeclarationSyntax> reached = [test];
        for (var i = 0; i < reached.Count; i++)
        {
            var names = reached[i].DescendantNodes().OfType<SimpleNameSyntax>()
                .Select(name => name.Identifier.Text)
                .ToHashSet();
            reached.AddRange([.. methods.Except(reached).Where(method => names.Contains(method.Identifier.Text))]);
        }

        return string.Concat(reached);
    }

    [GeneratedRegex(
        """
        \bSignals\. | RawHttp2Connection\.Connect | Attack\.All | ReleasedProgram\.GetPath
        | UnixFileMode | CreateSymbolicLink | "/proc/ | \(\s*"(bash|sh|mkfifo)",
        """,
        RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex LinuxFeatureRegex();
}
