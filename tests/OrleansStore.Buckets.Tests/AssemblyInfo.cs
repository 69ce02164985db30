[assembly: Trait("Category", "Quick")]
