package compare

import "cmp"

// TargetConflict returns why the classes or the target of f surely mean something else than those of this node, whose
// file is files[0], or "".
func TargetConflict(files []*File, f *File) string {
	return cmp.Or(otherCodes(files, f), otherTargetScale(files[0], f))
}

// FeatureConflict is like TargetConflict, but for the features.
func FeatureConflict(files []*File, f *File) string {
	return cmp.Or(otherStandardisation(files[0], f), otherUnnamedFeatures(files[0], f), otherFeatureUnit(files, f))
}
