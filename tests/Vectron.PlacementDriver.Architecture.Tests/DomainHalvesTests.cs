using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Vectron.PlacementDriver.Architecture.Tests;

/// <summary>
/// Whatever <c>Apply</c> calls is frozen within a feature level. That code is in <c>StateMachine/</c>, so it must not
/// use <c>Planning/</c>, which may change at any time.
/// </summary>
public sealed class DomainHalvesTests
{
    private const string Domain = "src/Vectron.PlacementDriver.Domain/";

    [Fact]
    public void DomainFiles_AreInOneOfTheHalves() =>
        GetFiles("").Except(GetFiles("StateMachine/")).Except(GetFiles("Planning/")).Select(file => file.Path).Should().BeEmpty();

    [Fact]
    public void StateMachine_DoesNotUsePlanning() =>
        FindUses(GetRoots("StateMachine/"), GetRoots("Planning/")).Should().BeEmpty("a change to planning must never change what Apply decides");

    [Theory]
    [InlineData("class A { Planner planner; }", true)]
    [InlineData("class A { int M() => Planner.Limit; }", true)]
    [InlineData("class A { int M() => Scheduling.Planner.Limit; }", true)]
    [InlineData("class A { int M() => 1.Doubled(); }", true)]
    [InlineData("partial class Planner { }", true)]
    [InlineData("enum Action { Planner } class A { Action M() => Action.Planner; }", false)]
    [InlineData("/// <see cref=\"Planner\"/>\nclass A { }", false)]
    public void FindUses_FindsTypesAndExtensionMethods(string source, bool isUse) =>
        FindUses([Parse(source)], [Parse("static partial class Planner { const int Limit = 1; static int Doubled(this int x) => 2 * x; }")])
            .Any().Should().Be(isUse);

    // Type names are unique in the product, so the syntax is enough, and no compilation is needed.
    private static IEnumerable<string> FindUses(SyntaxNode[] users, SyntaxNode[] used)
    {
        var names = used.SelectMany(root => root.DescendantNodes()).Select(node => node switch
        {
            BaseTypeDeclarationSyntax { Parent: not TypeDeclarationSyntax } type => type.Identifier.Text,
            MethodDeclarationSyntax { ParameterList.Parameters: [var first, ..] } method
                when first.Modifiers.Any(SyntaxKind.ThisKeyword) => method.Identifier.Text,
            _ => null,
        }).OfType<string>().ToHashSet();
        var ownEnums = users.SelectMany(root => root.DescendantNodes().OfType<EnumDeclarationSyntax>()).Select(type => type.Identifier.Text).ToHashSet();

        return users.SelectMany(root => root.DescendantTokens())
            .Where(token => token.IsKind(SyntaxKind.IdentifierToken) && names.Contains(token.Text))
            .Where(token => token.Parent is not EnumMemberDeclarationSyntax
                && !(token.Parent?.Parent is MemberAccessExpressionSyntax access && ownEnums.Contains(access.Expression.ToString())))
            .Select(token => $"{Path.GetFileName(token.SyntaxTree!.FilePath)} uses {token.Text}");
    }

    private static IEnumerable<SourceFile> GetFiles(string folder) =>
        SourceFile.ProductFiles.Where(file => file.Path.StartsWith(Domain + folder, StringComparison.Ordinal));

    private static SyntaxNode[] GetRoots(string folder) => [.. GetFiles(folder).Select(file => file.Root)];

    private static SyntaxNode Parse(string source) => CSharpSyntaxTree.ParseText(source).GetRoot();
}
