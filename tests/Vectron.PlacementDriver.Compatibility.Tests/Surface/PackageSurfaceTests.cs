namespace Vectron.PlacementDriver.Compatibility.Tests.Surface;

/// <summary>Treats two types as versions of one, and checks which changes count as a break.</summary>
public sealed class PackageSurfaceTests
{
    private interface IReleased
    {
        void Run();
    }

    private interface IWithOptionalParameter
    {
        void Run(bool force = false);
    }

    private interface IWithAbstractOverload
    {
        void Run();

        void Run(bool force);
    }

    private interface IWithImplementedOverload
    {
        void Run();

        void Run(bool force) => Run();
    }

    [Fact]
    public void AddedOptionalParameter_IsABreak() =>
        Compare<IReleased, IWithOptionalParameter>().Should().Contain("removed: T.Run()");

    [Fact]
    public void AddedAbstractMethod_IsABreak() =>
        Compare<IReleased, IWithAbstractOverload>().Should().Contain("changed: type T: subtypes implement (Run)");

    [Fact]
    public void AddedOverload_IsCompatible() => Compare<IReleased, IWithImplementedOverload>().Should().BeEmpty();

    private static string Compare<TReleased, TCurrent>() =>
        SurfaceFile.Compare(Describe(typeof(TReleased)), Describe(typeof(TCurrent)));

    private static string[] Describe(Type type) =>
    [
        .. PackageSurface.DescribeWithMembers(type)
            .Select(item => $"{item.Name}: {item.Description}".Replace(type.FullName!, "T", StringComparison.Ordinal)),
    ];
}
