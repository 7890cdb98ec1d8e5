using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Vectron.PlacementDriver.Architecture.Tests;

/// <summary>
/// Checks that using directives are sorted as <c>dotnet format</c> sorts them. The build enforces all other
/// formatting rules, but not this one.
/// </summary>
public sealed class UsingOrderTests
{
    [Fact]
    public void Usings_AreSortedWithSystemFirst() =>
        SourceFile.All.Where(file => !HasSortedUsings(file)).Select(file => file.Path).Should().BeEmpty("usings must be sorted (run `dotnet format`)");

    private static bool HasSortedUsings(SourceFile file)
    {
        var names = file.Root.ChildNodes().OfType<UsingDirectiveSyntax>()
            .Where(directive => directive is { Alias: null, StaticKeyword.RawKind: 0, GlobalKeyword.RawKind: 0 })
            .Select(directive => directive.NamespaceOrType.ToString())
            .ToArray();
        return names.SequenceEqual(names.OrderBy(name => name.Split('.')[0] != "System").ThenBy(name => name, StringComparer.OrdinalIgnoreCase));
    }
}
