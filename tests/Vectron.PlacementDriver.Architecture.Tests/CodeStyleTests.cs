using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Architecture.Tests;

/// <summary>Finds defects in the source files that no analyzer reports.</summary>
public sealed class CodeStyleTests
{
    [Fact]
    public void ProductTypes_HaveUniqueNames() =>
        SourceFile.ProductFiles
            .SelectMany(file => file.Nodes.OfType<BaseTypeDeclarationSyntax>()
                .Where(type => !type.Modifiers.Any(SyntaxKind.PrivateKeyword))
                .Where(type => type.Identifier.Text.Length > 0) // An extension block has no name.
                .Select(type => (type.Identifier.Text, Place: GetTypePath(file))))
            .Distinct()
            .GroupBy(type => type.Text)
            .Where(name => name.Count() > 1)
            .Select(name => $"{name.Key}: {string.Join(", ", name.Select(type => type.Place))}")
            .Should().BeEmpty("a search for a name must find one type");

    [Fact]
    public void ProductFiles_AreCompiledOnlyByTheirOwnProject() =>
        Repository.GetFiles("src", "*.csproj")
            .Where(path => File.ReadAllText(path).Contains("<Compile Include", StringComparison.Ordinal))
            .Should().BeEmpty("code that several projects need belongs in a project that they reference");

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

    // Returns the folder and the type name, which are the same for all files of a partial type.
    private static string GetTypePath(SourceFile file) =>
        Path.Combine(Path.GetDirectoryName(file.Path)!, Path.GetFileName(file.Path).Split('.')[0]);
}
