using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Vectron.PlacementDriver.Architecture.Tests;

/// <summary>Checks the style rules that apply to every source file.</summary>
public sealed partial class CodeStyleTests
{
    private const int MaxFileLines = 400;
    private const int MaxMethodLines = 60;

    private static readonly string[] VagueSuffixes = ["Helper", "Helpers", "Util", "Utils", "Common", "Manager"];

    [Fact]
    public void AllFiles_AreWithinLineLimit() =>
        SourceFile.All.Where(file => file.LineCount > MaxFileLines)
            .Select(file => $"{file.Path}: {file.LineCount} lines").Should().BeEmpty();

    [Fact]
    public void ProductMethods_AreWithinLineLimit() =>
        SourceFile.ProductFiles
            .SelectMany(file => file.Nodes
                .Where(node => node is BaseMethodDeclarationSyntax or LocalFunctionStatementSyntax)
                .Where(node => SourceFile.CountLines(node) > MaxMethodLines)
                .Select(node => $"{file.Path}: {SourceFile.CountLines(node)} lines at {node.GetLocation().GetLineSpan().StartLinePosition.Line + 1}"))
            .Should().BeEmpty();

    [Fact]
    public void ProductCode_NestsNoConditionalExpressions() =>
        SourceFile.ProductFiles
            .SelectMany(file => file.Nodes.OfType<ConditionalExpressionSyntax>()
                .Where(inner => inner.Ancestors().OfType<ConditionalExpressionSyntax>().Any())
                .Select(inner => $"{file.Path}: {inner.Condition}"))
            .Should().BeEmpty("early returns and switch expressions read from top to bottom");

    [Fact]
    public void ProductFiles_AreNamedAfterTheirOnlyType() =>
        SourceFile.ProductFiles
            .Where(file => file.TopLevelTypes.Count() > 1 || file.TopLevelTypes.Any(type => !IsNamedAfter(file, type)))
            .Select(file => $"{file.Path}: {string.Join(", ", file.TopLevelTypes.Select(type => type.Identifier.Text))}")
            .Should().BeEmpty();

    [Fact]
    public void AllTypes_AvoidVagueNames() =>
        SourceFile.All
            .SelectMany(file => file.TopLevelTypes
                .Where(type => VagueSuffixes.Any(suffix => type.Identifier.Text.EndsWith(suffix, StringComparison.Ordinal)))
                .Select(type => $"{file.Path}: {type.Identifier.Text}"))
            .Should().BeEmpty();

    [Fact]
    public void ProductTypes_HaveUniqueNames() =>
        SourceFile.ProductFiles
            .SelectMany(file => file.Nodes.OfType<BaseTypeDeclarationSyntax>()
                .Where(type => !type.Modifiers.Any(SyntaxKind.PrivateKeyword))
                .Select(type => (type.Identifier.Text, Place: GetTypePath(file))))
            .Distinct()
            .GroupBy(type => type.Text)
            .Where(name => name.Count() > 1)
            .Select(name => $"{name.Key}: {string.Join(", ", name.Select(type => type.Place))}")
            .Should().BeEmpty("searching for a name should find exactly one type");

    [Fact]
    public void ProductClasses_AreSealedStaticOrAbstract() =>
        SourceFile.ProductFiles
            .SelectMany(file => file.Nodes.OfType<TypeDeclarationSyntax>()
                .Where(type => type is ClassDeclarationSyntax or RecordDeclarationSyntax { ClassOrStructKeyword.RawKind: not (int)SyntaxKind.StructKeyword })
                .Where(type => !type.Modifiers.Any(modifier => modifier.Kind()
                    is SyntaxKind.SealedKeyword or SyntaxKind.StaticKeyword or SyntaxKind.AbstractKeyword))
                .Where(type => !IsPartOfSealedClass(type))
                .Select(type => $"{file.Path}: {type.Identifier.Text}"))
            .Should().BeEmpty("a class without subclasses must be sealed");

    [Fact]
    public void WarningSuppressions_HaveAnExplanatoryComment() =>
        SourceFile.All
            .SelectMany(file => file.Text.Split('\n')
                .Where(line => line.TrimStart().StartsWith("#pragma warning disable", StringComparison.Ordinal))
                .Where(line => !line.Contains("//", StringComparison.Ordinal))
                .Select(line => $"{file.Path}: {line.Trim()}"))
            .Should().BeEmpty();

    [Fact]
    public void Comments_HaveNoToDoMarkers() =>
        SourceFile.All
            .SelectMany(file => file.Root.DescendantTrivia()
                .Where(trivia => ToDoMarkerRegex().IsMatch(trivia.ToString()))
                .Select(trivia => $"{file.Path}: {trivia}"))
            .Should().BeEmpty();

    [Fact]
    public void ProductStrings_HaveNoPluralEndingInParentheses() =>
        SourceFile.ProductFiles
            .SelectMany(file => file.Root.DescendantTokens()
                .Where(token => OptionalPluralRegex().IsMatch(token.Text))
                .Select(token => $"{file.Path}: {token}"))
            .Should().BeEmpty("Plural.Of formats a count with its noun");

    [Fact]
    public void ProductCode_LogsOnlyThroughLoggerMessageMethods() =>
        SourceFile.ProductFiles
            .SelectMany(file => file.Nodes.OfType<InvocationExpressionSyntax>()
                .Where(call => call.Expression is MemberAccessExpressionSyntax access && DirectLogCallRegex().IsMatch(access.Name.Identifier.Text))
                .Select(call => $"{file.Path}: {call.Expression}"))
            .Should().BeEmpty();

    [Fact]
    public void LogEventIds_AreUnique()
    {
        var ids = SourceFile.ProductFiles
            .SelectMany(file => file.Nodes.OfType<AttributeSyntax>()
                .Where(attribute => attribute.Name.ToString() == "LoggerMessage")
                .Select(attribute => (Id: attribute.ArgumentList!.Arguments
                    .Select(argument => argument.Expression.ToString())
                    .FirstOrDefault(text => text.All(char.IsAsciiDigit)), file.Path)))
            .ToList();

        ids.Should().NotBeEmpty();
        ids.Where(logMessage => logMessage.Id is null).Should().BeEmpty("every log message needs an event id that operators can search for");
        ids.GroupBy(logMessage => logMessage.Id).Where(group => group.Count() > 1)
            .Select(group => $"{group.Key}: {string.Join(", ", group.Select(logMessage => logMessage.Path))}").Should().BeEmpty();
    }

    [Fact]
    public void Tests_NeverCallThreadSleep() =>
        SourceFile.All.Where(file => file.Path.StartsWith("tests", StringComparison.Ordinal))
            .SelectMany(file => file.Nodes.OfType<InvocationExpressionSyntax>()
                .Where(call => call.Expression.ToString() is "Thread.Sleep")
                .Select(call => $"{file.Path}: {call}"))
            .Should().BeEmpty();

    [Fact]
    public void Assertions_AreNeverBehindANullConditional() =>
        SourceFile.All.Where(file => file.Path.StartsWith("tests", StringComparison.Ordinal))
            .SelectMany(file => file.Nodes.OfType<ConditionalAccessExpressionSyntax>()
                .Where(access => access.WhenNotNull.ToString().Contains(".Should", StringComparison.Ordinal))
                .Select(access => $"{file.Path}: {access}"))
            .Should().BeEmpty("a?.B.Should() checks nothing if a is null, unlike (a?.B).Should()");

    // File names omit type parameters. The files of a partial type are named Type.Part.cs.
    private static bool IsNamedAfter(SourceFile file, BaseTypeDeclarationSyntax type) =>
        Path.GetFileName(file.Path).Split('.')[0] == type.Identifier.Text;

    // Returns the folder and the type name, which are the same for all files of a partial type.
    private static string GetTypePath(SourceFile file) =>
        Path.Combine(Path.GetDirectoryName(file.Path)!, Path.GetFileName(file.Path).Split('.')[0]);

    // It is enough if one part of a partial class is marked sealed.
    private static bool IsPartOfSealedClass(TypeDeclarationSyntax type) =>
        type.Modifiers.Any(SyntaxKind.PartialKeyword) && SourceFile.ProductFiles
            .SelectMany(file => file.Nodes.OfType<ClassDeclarationSyntax>())
            .Any(part => part.Identifier.Text == type.Identifier.Text && part.Modifiers.Any(SyntaxKind.SealedKeyword));

    [GeneratedRegex(@"\b(TODO|FIXME|HACK|XXX)\b")]
    private static partial Regex ToDoMarkerRegex();

    [GeneratedRegex(@"[a-z]\((s|es|ies)\)")]
    private static partial Regex OptionalPluralRegex();

    [GeneratedRegex("^Log(Trace|Debug|Information|Warning|Error|Critical)$")]
    private static partial Regex DirectLogCallRegex();
}
