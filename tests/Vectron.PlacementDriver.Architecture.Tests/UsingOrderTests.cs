using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Vectron.PlacementDriver.Architecture.Tests;

/// <summary>Usings are in the order that <c>dotnet format</c> gives them. The build checks every other rule of that command.</summary>
public sealed class UsingOrderTests
{
    [Fact]
    public void Usings_AreSortedWithSystemFirst() =>
        SourceFile.All.Where(file => !IsSorted(file)).Select(file => file.Path).Should().BeEmpty("`dotnet format` sorts usings");

    private static bool IsSorted(SourceFile file)
    {
        var names = file.Root.ChildNodes().OfType<UsingDirectiveSyntax>()
            .Where(directive => directive is { Alias: null, StaticKeyword.RawKind: 0, GlobalKeyword.RawKind: 0 })
            .Select(directive => directive.NamespaceOrType.ToString())
            .ToArray();
        return names.SequenceEqual(names.OrderBy(name => name.Split('.')[0] != "System").ThenBy(name => name, StringComparer.OrdinalIgnoreCase));
    }
}
