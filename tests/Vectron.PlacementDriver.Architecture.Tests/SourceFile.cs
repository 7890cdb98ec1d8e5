using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Architecture.Tests;

/// <summary>A C# file and its syntax tree.</summary>
internal sealed class SourceFile
{
    private static readonly Lazy<IReadOnlyList<SourceFile>> LazyProductFiles =
        new(() => [.. Repository.GetCSharpFiles("src").Select(path => new SourceFile(path))]);

    private static readonly Lazy<IReadOnlyList<SourceFile>> LazyAll =
        new(() => [.. ProductFiles, .. Repository.GetCSharpFiles("tests").Select(path => new SourceFile(path))]);

    private SourceFile(string path)
    {
        Path = Repository.GetRelativePath(path);
        Text = File.ReadAllText(path);
        Root = CSharpSyntaxTree.ParseText(Text, path: path).GetCompilationUnitRoot();
        Nodes = [.. Root.DescendantNodes()];
    }

    /// <summary>All hand-written files of the product.</summary>
    public static IReadOnlyList<SourceFile> ProductFiles => LazyProductFiles.Value;

    /// <summary>All hand-written files of the product and the tests.</summary>
    public static IReadOnlyList<SourceFile> All => LazyAll.Value;

    public string Path { get; }

    /// <summary>The short name of the file's project, such as "Planning".</summary>
    public string Project => Path.Split('/', '\\')[1][Repository.ProjectPrefix.Length..];

    public string Text { get; }

    public CompilationUnitSyntax Root { get; }

    /// <summary>All nodes of the tree. Many tests search them, so the tree is walked only once.</summary>
    public SyntaxNode[] Nodes { get; }
}
