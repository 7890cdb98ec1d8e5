using System.Xml.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Architecture.Tests;

/// <summary>Product projects meet only at public types, and a library has no more of those than others need.</summary>
public sealed class VisibilityTests
{
    private static readonly string[] BuildFiles = ["*.csproj", "*.props", "*.targets"];

    [Fact]
    public void Internals_AreSeenByNoOtherProductProject_ExceptThoseOfStateMachineByPlanning()
    {
        var testProjects = Repository.GetFiles("tests", "*.csproj").Select(Path.GetFileNameWithoutExtension);

        BuildFiles.SelectMany(pattern => Repository.GetFiles("src", pattern))
            .SelectMany(path => XDocument.Load(path).Descendants("InternalsVisibleTo")
                .Select(grant => (Owner: Path.GetFileName(path), Friend: grant.Attribute("Include")!.Value)))
            .Where(grant => !testProjects.Contains(grant.Friend))
            .Should().Equal(("Vectron.PlacementDriver.StateMachine.csproj", "Vectron.PlacementDriver.Planning"));
    }

    [Fact]
    public void Internals_AreNeverGrantedInCode() =>
        SourceFile.ProductFiles.Where(file => file.Text.Contains("InternalsVisibleTo", StringComparison.Ordinal))
            .Select(file => file.Path)
            .Should().BeEmpty();

    // The three packages are left out, because their users are outside this repository.
    [Theory]
    [InlineData("CommandLine")]
    [InlineData("GrpcServing")]
    [InlineData("Health")]
    [InlineData("Planning")]
    [InlineData("Platform")]
    [InlineData("Replication")]
    [InlineData("Scrubbing")]
    [InlineData("StateMachine")]
    [InlineData("TextFormats")]
    public void PublicTypes_AreNeededByAnotherProject(string project)
    {
        var publicTypes = SourceFile.ProductFiles.Where(file => file.Project == project)
            .SelectMany(file => file.Nodes.OfType<BaseTypeDeclarationSyntax>())
            .Where(type => type.Parent is BaseNamespaceDeclarationSyntax && IsVisible(type))
            .ToLookup(type => type.Identifier.Text);
        var usedNames = SourceFile.ProductFiles
            .Where(file => file.Project != project && (project, file.Project) != ("StateMachine", "Planning"))
            .SelectMany(file => GetNames(file.Nodes))
            .ToHashSet();

        var pending = new Queue<string>(publicTypes
            .Where(parts => usedNames.Contains(parts.Key) || parts.Any(part => IsUsedWithoutName(part, usedNames)))
            .Select(parts => parts.Key));
        var needed = new HashSet<string>();
        while (pending.TryDequeue(out var name))
        {
            if (needed.Add(name))
            {
                publicTypes[name].SelectMany(GetNamesInSignatures).ToList().ForEach(pending.Enqueue);
            }
        }

        publicTypes.Should().NotBeEmpty();
        publicTypes.Select(parts => parts.Key).Except(needed).Should().BeEmpty("these types can be internal");
    }

    // Commands arrive from the log, and a class of extensions is used by the names of its members.
    private static bool IsUsedWithoutName(BaseTypeDeclarationSyntax type, HashSet<string> usedNames) =>
        type.BaseList?.Types[0].Type.ToString() == "Command"
        || type.DescendantNodes().Select(GetExtensionName).OfType<string>().Any(usedNames.Contains);

    private static string? GetExtensionName(SyntaxNode node) => node switch
    {
        PropertyDeclarationSyntax { Parent: ExtensionBlockDeclarationSyntax } property => property.Identifier.Text,
        MethodDeclarationSyntax { Parent: ExtensionBlockDeclarationSyntax } method => method.Identifier.Text,
        MethodDeclarationSyntax { ParameterList.Parameters: [var first, ..] } method
            when first.Modifiers.Any(SyntaxKind.ThisKeyword) => method.Identifier.Text,
        _ => null,
    };

    private static IEnumerable<string> GetNamesInSignatures(BaseTypeDeclarationSyntax type) =>
        GetNames(type.DescendantNodes(node => node switch
        {
            BlockSyntax or ArrowExpressionClauseSyntax or EqualsValueClauseSyntax or AttributeListSyntax => false,
            ExtensionBlockDeclarationSyntax or MemberDeclarationSyntax { Parent: InterfaceDeclarationSyntax } => true,
            MemberDeclarationSyntax member => IsVisible(member),
            _ => true,
        }));

    private static bool IsVisible(MemberDeclarationSyntax member) =>
        member.Modifiers.Any(SyntaxKind.PublicKeyword) || member.Modifiers.Any(SyntaxKind.ProtectedKeyword);

    private static IEnumerable<string> GetNames(IEnumerable<SyntaxNode> nodes) =>
        nodes.OfType<SimpleNameSyntax>().Select(name => name.Identifier.Text);
}
